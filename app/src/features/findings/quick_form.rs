//! Turns a result into a finding with one line of text.

use super::form::{FindingFields, OpenQuestion};
use crate::api::write::SaveFinding;
use crate::ui::dom::fill_field;
use crate::ui::field::{SelectField, hidden, options};
use crate::ui::form::{CommandForm, count_successes, name_draft};
use crate::ui::item::context::{ShownResult, is_in_drawer, parse_cited_lines, scope_form_name};
use crate::ui::proof_preview::render_finding_proof;
use crate::ui::reactive::effect;
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use ledger::id::{EvidenceId, QuestionId, Slug};
use leptos::html;
use leptos::prelude::*;
use views::evidence::EvidencePage;
use views::question::{QuestionRow, QuestionState};

/// A prefilled citation would satisfy `required`.
const MORE_THAN_A_CITATION: &str = r"(?!\s*E-\d+:\d+\s*$).*";

/// The question being worked on. Provided as context by the stream page.
#[derive(Clone, Copy)]
pub(crate) struct CurrentQuestion(pub(crate) Memo<Option<QuestionId>>);

/// The line that a result was opened at. A finding's text starts with its citation. Provided as
/// context by the result's card.
#[derive(Clone, Copy)]
pub(crate) struct OpenedLine {
    pub(crate) evidence: EvidenceId,
    pub(crate) line: Option<u32>,
}

/// The unanswered question that the evidence was collected for. No other question is preselected,
/// because an unrelated finding would answer it by accident.
pub(crate) fn suggest_question(record: &EvidencePage) -> Option<QuestionId> {
    let (id, _) = record.question.as_ref()?;
    record.open.iter().find(|row| row.id == *id && is_unanswered(row)).map(|row| row.id)
}

pub(crate) fn is_unanswered(row: &QuestionRow) -> bool {
    !matches!(row.state, QuestionState::Answered { .. })
}

#[component]
pub fn FindingForm(
    evidence: EvidenceId,
    /// Preselected while it is unanswered.
    #[prop(into)]
    question: Signal<Option<QuestionId>>,
    /// The questions that the finding may answer.
    #[prop(into)]
    open: Signal<Vec<QuestionRow>>,
    /// Each new value, such as `E-28:4`, is appended to the text.
    #[prop(into)]
    cited: Signal<Option<String>>,
    /// Offers a severity, as for code review findings.
    #[prop(optional)]
    ranks: bool,
    /// The results to cite in place of `evidence`, if several are shown together.
    #[prop(optional)]
    together: Option<Memo<Vec<EvidenceId>>>,
) -> impl IntoView {
    let stream = expect_context::<StreamContext>().stream.get_value();
    let record = Submission::to::<SaveFinding>();
    let input = NodeRef::<html::Input>::new();
    effect(move |_| {
        if let (Some(citation), Some(input)) = (cited.get(), input.get_untracked()) {
            fill_field(&input, &append_citation(&input.value(), &citation));
            let _ = input.focus();
        }
    });
    let shown = use_context::<ShownResult>();
    let list_together = move || {
        let ids: Vec<_> = together?.read().iter().map(ToString::to_string).collect();
        Some(ids.join(", "))
    };
    let source = move || {
        if let Some(ids) = list_together() {
            return hidden("evidence", ids);
        }
        let shown = shown.and_then(|shown| shown.0.get()).filter(|(of, _)| *of == evidence);
        hidden("evidence", shown.map_or(evidence, |(_, id)| id))
    };
    let opened = use_context::<OpenedLine>().filter(|opened| opened.evidence == evidence);
    let line = opened.and_then(|opened| opened.line);
    let name = scope_form_name("finding", evidence.into());
    // A stream's page has one draft, which stays while a zoom, a filter or a query replaces the result.
    let is_in_console = use_context::<CurrentQuestion>().is_some() && !is_in_drawer();
    let slug = use_context::<Slug>().filter(|_| is_in_console);
    let shared_draft = slug.map(|slug| name_draft(&slug.0, &format!("finding-{stream}")));
    let sentence = view! {
        <input
            class="input sentence"
            name="text"
            value=line.map(|line| format!("{evidence}:{line} "))
            required
            pattern=MORE_THAN_A_CITATION
            autocomplete="off"
            data-key="f"
            data-offered=""
            aria-label="Finding"
            placeholder="What does this result show?"
            node_ref=input
        />
    };
    let suggested = Signal::derive(move || {
        question
            .get()
            .filter(|id| open.read().iter().any(|row| row.id == *id && is_unanswered(row)))
    });
    let fields = FindingFields {
        sentence: sentence.into_any(),
        questions: Signal::derive(move || list_questions(open.get())),
        suggested,
        extras: ranks.then(render_severity),
        clearings: count_successes(record).into(),
    };
    let promise = move || {
        format!("The finding will cite {}.", list_together().as_deref().unwrap_or("this result"))
    };
    let footer = view! {
        <div class="cluster finding-submit">
            <span class="meta grow">{promise}</span>
            <button class="button">"Record finding" <span class="despite-warning">" anyway"</span></button>
        </div>
    };
    let fields = fields.render(Some(footer.into_any()));
    view! {
        <CommandForm action=record name shared_draft class="record-finding">
            {hidden("stream", stream)} {source} {fields} {render_finding_proof("")}
        </CommandForm>
    }
}

/// The unanswered ones come first.
fn list_questions(mut rows: Vec<QuestionRow>) -> Vec<OpenQuestion> {
    rows.sort_by_key(|row| !is_unanswered(row));
    let to_question = |row: QuestionRow| OpenQuestion {
        is_unanswered: is_unanswered(&row),
        id: row.id,
        text: row.text.0,
        tested: row.refutes,
    };
    rows.into_iter().map(to_question).collect()
}

/// A range replaces the citation that it extends.
fn append_citation(text: &str, citation: &str) -> String {
    let split = |word: &str| {
        let (id, lines) = word.split_once(':')?;
        Some((id.to_owned(), parse_cited_lines(lines)?))
    };
    let text = text.trim_end();
    let (before, last_word) = text.rsplit_once(' ').unwrap_or(("", text));
    let is_extended = split(last_word)
        .zip(split(citation))
        .is_some_and(|((old_id, old), (id, new))| old_id == id && new.0 <= old.0 && old.1 <= new.1);
    format!("{} {citation} ", if is_extended { before } else { text }).trim_start().to_owned()
}

fn render_severity() -> AnyView {
    let levels = options(&[
        ("", "None"),
        ("1", "1 (highest)"),
        ("2", "2"),
        ("3", "3"),
        ("4", "4"),
        ("5", "5 (lowest)"),
    ]);
    view! { <SelectField name="severity" label="Severity" options=levels/> }.into_any()
}
