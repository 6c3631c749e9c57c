//! Marks doubtful numbers in the texts from which documents are built.
//!
//! Marking the source lets a mark follow its number into every quote, step and caption.

use super::{Doubt, DoubtfulNumber, NumberMark, NumberPoints};
use crate::model::Report;
use ledger::id::AnyId;
use ledger::model::command::ReportField;
use ledger::model::publication::Place;
use ledger::model::state::{AuthoredText, Hypothesis, State};
use ledger::text::figure::find_figures;
use ledger::text::{Prose, skip_cited_lines};
use std::borrow::Cow;
use std::cmp::Reverse;
use std::sync::Arc;

impl NumberPoints {
    /// Returns `state` with a remark after each contradicted or reported number. It is only for building
    /// documents.
    pub fn mark<'a>(&self, state: &'a State) -> Cow<'a, State> {
        let mut marked = Cow::Borrowed(state);
        let is_same_text = |one: &NumberMark, other: &NumberMark| {
            one.place == other.place && one.text == other.text
        };
        for marks in self.marks.chunk_by(is_same_text) {
            if let Some(NumberMark { place, text, .. }) = marks.first() {
                let to_number =
                    |mark: &NumberMark| DoubtfulNumber::new(&mark.number, mark.offset, mark.doubt);
                let numbers: Vec<_> = marks.iter().map(to_number).collect();
                MarkedText { text, numbers: &numbers }.apply(marked.to_mut(), *place);
            }
        }
        for checked in &self.sections {
            let numbers = checked.numbers.as_slice();
            if !numbers.is_empty()
                && let edits = state.read_section_edits(&checked.key)
                && edits.written_at == checked.written_at
                && let Some(text) = &edits.text
            {
                let text = MarkedText { text, numbers }.write(Syntax::Markdown);
                marked.to_mut().replace_section_text(&checked.key, text);
            }
        }
        marked
    }
}

/// How the cautions beside citations say that the evidence is not verified.
const CAUTIONS: [&str; 4] =
    ["(not verified", "; not verified", "in part not verified", "an agent, not verified"];

/// Makes each paragraph say only once that its numbers are reported. Call it when the citations have
/// their cautions.
pub(super) fn merge_reported_marks(report: &mut Report) {
    let mark = format!(" **({})**", Doubt::Reported.label());
    for Prose(text) in report.texts_mut().filter(|text| text.0.contains(&mark)) {
        let lines: Vec<String> = text.split('\n').map(|line| merge_in_line(line, &mark)).collect();
        *text = lines.join("\n");
    }
}

fn merge_in_line(line: &str, mark: &str) -> String {
    let unmarked = line.replace(mark, "");
    if CAUTIONS.iter().any(|caution| unmarked.contains(caution)) {
        return unmarked;
    }
    // A remark after the last cell of a table's row would not be shown.
    if line.matches(mark).count() < 2 || line.contains('|') {
        return line.to_owned();
    }
    let sentence = unmarked.trim_end_matches(['.', ' ', '\\']);
    let end = unmarked.get(sentence.len()..).unwrap_or_default();
    format!("{sentence} (several numbers are {}){end}", Doubt::Reported.label())
}

/// A checked text. One that has changed since the check is left as it is.
struct MarkedText<'a> {
    text: &'a str,
    numbers: &'a [DoubtfulNumber],
}

#[derive(Clone, Copy, PartialEq)]
enum Syntax {
    Markdown,
    Plain,
}

impl MarkedText<'_> {
    fn apply(&self, state: &mut State, place: Place) {
        match place {
            Place::Impact => self.mark_authored(state.impact.last_mut()),
            Place::Stand => self.mark_authored(state.stand.last_mut()),
            Place::Part(part) => {
                self.mark_authored(state.parts.get_mut(&part));
                let field = ReportField::of_part(part);
                self.mark_authored(field.and_then(|field| state.report_field_mut(field).as_mut()));
            }
            Place::Thing(id) => {
                self.mark_item(state, id);
                if let Some(title) =
                    state.titles.get_mut(&id).filter(|title| title.text == self.text)
                {
                    Arc::make_mut(title).text = self.write(Syntax::Plain);
                }
            }
        }
    }

    fn mark_item(&self, state: &mut State, id: AnyId) {
        let texts: Vec<&mut String> = match id {
            AnyId::FindingId(id) => {
                self.mark_hypotheses_named_after(state);
                let finding = state.findings.get_mut(&id).map(Arc::make_mut);
                finding
                    .into_iter()
                    .flat_map(|finding| finding.reasoning.iter_mut().chain([&mut finding.text]))
                    .collect()
            }
            AnyId::HypothesisId(id) => {
                let hypothesis = state.hypotheses.get_mut(&id).map(Arc::make_mut);
                let Some(Hypothesis { text, steps, .. }) = hypothesis else { return };
                let steps = steps.iter_mut().flat_map(|written| &mut Arc::make_mut(written).steps);
                steps.map(|step| &mut step.text).chain([text]).collect()
            }
            AnyId::QuestionId(id) => {
                let question = state.questions.get_mut(&id).map(Arc::make_mut);
                let latest = question.and_then(|question| question.answers.last_mut());
                latest.into_iter().map(|answer| &mut answer.text).collect()
            }
            AnyId::ParagraphId(id) => {
                let paragraph = state.paragraphs.get_mut(&id).map(Arc::make_mut);
                let versions = paragraph.into_iter().flat_map(|paragraph| &mut paragraph.versions);
                versions.map(|version| &mut version.text).collect()
            }
            AnyId::ActionId(id) => {
                let action = state.actions.get_mut(&id).map(Arc::make_mut);
                action.into_iter().map(|action| &mut action.text).collect()
            }
            _ => Vec::new(),
        };
        for text in texts.into_iter().filter(|text| *text == self.text) {
            *text = self.write(Syntax::Markdown);
        }
    }

    /// Also marks the hypotheses whose text was copied from this finding.
    fn mark_hypotheses_named_after(&self, state: &mut State) {
        let name = skip_cited_lines(self.text);
        for hypothesis in state.hypotheses.values_mut().filter(|other| other.text == name) {
            let marked = self.write(Syntax::Markdown);
            skip_cited_lines(&marked).clone_into(&mut Arc::make_mut(hypothesis).text);
        }
    }

    fn mark_authored(&self, authored: Option<&mut Arc<AuthoredText>>) {
        if let Some(authored) = authored.filter(|authored| authored.text == self.text) {
            Arc::make_mut(authored).text = self.write(Syntax::Markdown);
        }
    }

    fn write(&self, syntax: Syntax) -> String {
        let mut remarks: Vec<(usize, Doubt)> = (self.numbers.iter())
            .filter_map(|number| Some((find_end(self.text, number)?, number.doubt)))
            .collect();
        // From the end, so that the earlier positions stay valid.
        remarks.sort_by_key(|(end, _)| Reverse(*end));
        remarks.dedup();
        let figures = find_figures(self.text);
        let mut text = self.text.to_owned();
        for (end, doubt) in remarks {
            let is_in_caption =
                figures.iter().any(|found| found.range.start < end && end < found.range.end);
            let emphasis = if syntax == Syntax::Markdown && !is_in_caption { "**" } else { "" };
            text.insert_str(end, &format!(" {emphasis}({}){emphasis}", doubt.label()));
        }
        text
    }
}

/// The end of the number or, as in "9-fold", of the word that it starts.
fn find_end(text: &str, number: &DoubtfulNumber) -> Option<usize> {
    let rest = text.get(number.offset..)?.strip_prefix(number.text.as_str())?;
    let rest = rest.trim_start_matches(|letter: char| letter.is_alphanumeric() || letter == '-');
    Some(text.len() - rest.len())
}
