//! Resolves citations for the reader of a document, and puts cautions beside them.
//!
//! A sentence stays as it was typed, with its IDs. Only an aside changes, which is a citation in
//! brackets or after the last full stop. There, a finding is replaced by its evidence, and an item
//! that the document does not list is dropped.
//!
//! For example, if F-3 rests on E-4 and E-7, `H-1 is wrong (E-4:26, F-3)` becomes
//! `H-1 is wrong (E-4:26, E-7)`, which is printed with `[1, 2]`.

mod beliefs;
mod cautions;
mod links;
mod named;
mod numbering;
mod provenance;
mod samples;

pub(super) use beliefs::Retracted;
pub(super) use links::list_linked_ids;
pub(super) use numbering::resolve;
pub(super) use provenance::{build_reference, place_proof};

use super::format::{DEPENDENCY_FLAG, join_ids};
use super::{Block, Document, RETRACTIONS, ids_in};
use cautions::CautionOptions;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::actor::Names;
use ledger::model::event::{CitationKind, Cite, Profile};
use ledger::model::state::State;
use ledger::rules::evidence_behind;
use ledger::rules::evidence_title::title_evidence;
use ledger::text::tokens::{Token, tokenize};
use ledger::text::{
    Cited, Prose, citations, escape_markdown, one_line, skip_cited_lines, to_source,
};
use std::collections::{BTreeSet, VecDeque};
use views::context::claim_text;

const SEPARATORS: [&str; 6] = ["", ",", ";", "and", ", and", "to"];
/// What lies between the two asides in `(E-4) (F-3)`.
const ASIDE_BORDER: &str = ") (";
/// A longer run of numbers interrupts the sentence. The finding's own page has all its evidence.
const MAX_EVIDENCE_PER_FINDING: usize = 3;
const MAX_QUOTE_CHARS: usize = 120;

/// For a document that is read beside the incident, and so keeps all its IDs.
pub(super) fn add_cautions(mut document: Document, state: &State, names: &Names) -> Document {
    let retracted = &Retracted::of(state);
    let rewriter = Rewriter { state, names, profile: Profile::Internal, listed: None, retracted };
    for section in &mut document.sections {
        let options = CautionOptions {
            lists_retractions: section.anchor == RETRACTIONS,
            ..CautionOptions::default()
        };
        section.blocks.iter_mut().for_each(|block| rewriter.rewrite_block(block, options));
    }
    // A caution can name a retracted claim that the document did not mention before.
    let mentioned = ids_in(&document.sections).into_iter();
    document.fallen = mentioned.filter(|id| state.is_retracted(*id)).collect();
    document
}

/// The start of a text, without its markup and its asides.
fn quote_without_asides(state: &State, text: &str, max_chars: usize) -> String {
    // The customer profile quotes no claims, which prevents endless recursion on a text that cites
    // itself.
    let rewriter = Rewriter {
        state,
        names: &Names::default(),
        profile: Profile::Customer,
        listed: Some(&BTreeSet::new()),
        retracted: &Retracted::default(),
    };
    let mut text = Prose::from(text);
    rewriter.rewrite_text(
        &mut text,
        CautionOptions { lists_retractions: true, ..CautionOptions::default() },
    );
    one_line(&text.0, max_chars)
}

#[derive(Clone, Copy)]
struct Rewriter<'a> {
    state: &'a State,
    names: &'a Names,
    profile: Profile,
    /// The IDs that asides keep. `None` keeps all, in a document that is not a post-mortem.
    listed: Option<&'a BTreeSet<AnyId>>,
    retracted: &'a Retracted,
}

/// The text on either side of an aside, without the punctuation that set the aside off.
#[derive(Clone, Copy)]
struct Surroundings<'a> {
    start: &'a str,
    end: &'a str,
}

impl Rewriter<'_> {
    /// Text that only looks like an ID is kept too.
    fn keeps(&self, id: AnyId) -> bool {
        self.listed.is_none_or(|listed| listed.contains(&id)) || !self.state.has(id)
    }

    fn rewrite_block(&self, block: &mut Block, options: CautionOptions) {
        match block {
            Block::Heading(_) => {}
            Block::Prose(text)
            | Block::Drawing { caption: text, .. }
            | Block::Chart { caption: text, .. } => self.rewrite_text(text, options),
            Block::Table { rows, .. } => {
                rows.iter_mut().for_each(|row| self.rewrite_row(row, options))
            }
        }
    }

    fn rewrite_row(&self, row: &mut [Prose], options: CautionOptions) {
        let id = row.first().and_then(|cell| cell.0.parse::<AnyId>().ok());
        let id = id.filter(|id| self.keeps(*id));
        let cells = row.get_mut(usize::from(id.is_some())..).unwrap_or_default();
        cells.iter_mut().for_each(|cell| self.rewrite_text(cell, options));
        if let Some(id) = id {
            self.caution_row(id, cells, options);
        }
    }

    fn rewrite_text(&self, Prose(text): &mut Prose, options: CautionOptions) {
        let options = CautionOptions {
            is_flagged: options.is_flagged || !options.is_typed && text.contains(DEPENDENCY_FLAG),
            is_cleared: !options.is_typed && self.is_cleared(text),
            ..options
        };
        // In a post-mortem, even citations that stay may repeat each other.
        let may_change = |id: AnyId| match self.listed {
            Some(_) => self.state.has(id),
            None => self.needs_caution(id, options),
        };
        if citations(text).iter().any(|(id, _)| may_change(*id))
            || !self.list_label_cautions(&list_linked_ids(text), options).is_empty()
        {
            *text = to_source(&self.rewrite(tokenize(text).into(), options));
        }
    }

    fn rewrite(&self, mut rest: VecDeque<Token>, section_options: CautionOptions) -> Vec<Token> {
        let mut out = Vec::new();
        let mut options = section_options;
        let mut earlier = BTreeSet::new();
        let past_beliefs = self.retracted.locate_kept(self.state, rest.make_contiguous());
        while let Some(token) = rest.pop_front() {
            options.is_past_belief = past_beliefs.contains(&rest.len());
            let first = match token {
                Token::Citation(first) => first,
                Token::Image { id, .. } => {
                    let cautions = self.describe_supplies(&[id.into()], true, options);
                    out.push(token);
                    out.extend(cautions.iter().map(|text| Token::Text(format!(" ({text})"))));
                    continue;
                }
                _ => {
                    out.push(token);
                    let cautions = self.list_label_cautions(&links::read_last_label(&out), options);
                    if !cautions.is_empty() {
                        out.push(Token::Text(format!(" ({})", cautions.join("; "))));
                    }
                    continue;
                }
            };
            let before = text_of(out.last()).to_owned();
            let joins_asides = self.listed.is_some() && before.ends_with('(');
            if joins_asides && self.state.has(first.id) && !self.state.is_first_edition() {
                samples::remove_places(first, &mut rest);
            }
            let (group, original) = take_group(first, &mut rest, joins_asides);
            let after = text_of(rest.front()).to_owned();
            // In "Restart it (F-1) (A-1)", one warning is enough.
            let warns_for_next = group.iter().any(|cited| self.is_affected(cited.id))
                && !after.contains(char::is_alphanumeric)
                && matches!(rest.get(1), Some(Token::Citation(_)));
            let may_change =
                self.listed.is_some() && group.iter().any(|cited| self.state.has(cited.id));
            if may_change && let Some(around) = find_aside(&before, &after, !has_words(&rest)) {
                out.truncate(out.len() - usize::from(!before.is_empty()));
                rest.drain(..usize::from(!after.is_empty()));
                out.push(Token::Text(self.replace_aside(&group, around, &earlier, options)));
                earlier.extend(list_ids(&self.list_kept(&group)));
            } else {
                let ids = list_ids(&group);
                let cautions = self.list_cautions(&ids, true, options).join("; ");
                out.extend(original);
                if !cautions.is_empty() {
                    let is_aside = before.ends_with('(') && after.starts_with(')');
                    let text =
                        if is_aside { format!("; {cautions}") } else { format!(" ({cautions})") };
                    out.push(Token::Text(text));
                }
                earlier.extend(ids.into_iter().filter(|id| self.keeps(*id)));
            }
            options.is_flagged = section_options.is_flagged || warns_for_next;
        }
        out
    }

    /// The citations that stay, and the listed evidence of those that do not. Each item appears once.
    fn list_kept(&self, group: &[Cited]) -> Vec<Cited> {
        let mut kept = Vec::new();
        for &cited in group {
            if self.keeps(cited.id) {
                kept.push(cited);
            } else {
                let evidence = choose_evidence(self.state, cited.id).into_iter().map(AnyId::from);
                let listed = evidence.filter(|id| self.keeps(*id));
                kept.extend(listed.map(|id| Cited { id, line: None, last: None }));
            }
        }
        let mut seen = BTreeSet::new();
        kept.retain(|cited| seen.insert(cited.id));
        kept
    }

    /// Returns an aside with the text around it. `earlier` is what the text has cited so far.
    fn replace_aside(
        &self,
        group: &[Cited],
        Surroundings { start, end }: Surroundings<'_>,
        earlier: &BTreeSet<AnyId>,
        options: CautionOptions,
    ) -> String {
        let mut ids = list_ids(group);
        let mut kept = self.list_kept(group);
        // Citations after the last sentence need not repeat those within it.
        if start.ends_with(['.', '!', '?', ')']) && !end.contains(char::is_alphanumeric) {
            kept.retain(|cited| !earlier.contains(&cited.id));
            ids.retain(|id| !earlier.contains(id));
        }
        let cautions = self.list_cautions_beside(&ids, &list_ids(&kept), false, options).join("; ");
        let has_caution = !cautions.is_empty();
        let follows_aside =
            start.ends_with(").") && !earlier.is_empty() && !self.state.is_first_edition();
        let mut asides = vec![join_ids(kept), cautions];
        asides.retain(|aside| !aside.is_empty());
        // Citations get parentheses of their own, which are printed as the brackets of numbers.
        let separate = asides.join(ASIDE_BORDER);
        if asides.is_empty() {
            format!("{start}{end}")
        } else if start.ends_with(['(', '[']) {
            format!("{start}{}; {end}", asides.join("; "))
        } else if (has_caution || follows_aside)
            && let Some(sentence) = start.strip_suffix('.')
        {
            // After the full stop, a caution could be read as the start of the next sentence,
            // and two asides could not share their brackets.
            format!("{sentence} ({separate}).{end}")
        } else {
            format!("{start} ({separate}){end}")
        }
    }

    /// The start of a claim that a caution is about. Only the internal version quotes claims.
    fn quote(&self, id: AnyId) -> Option<String> {
        if self.profile != Profile::Internal || matches!(id, AnyId::EvidenceId(_)) {
            return None;
        }
        let quote = summarize_item(self.state, id, MAX_QUOTE_CHARS)?;
        Some(format!("“{}”", quote.trim_end_matches('.')))
    }
}

/// The title of an item or the start of its text, as plain text without asides.
pub(super) fn summarize_item(state: &State, id: AnyId, max_chars: usize) -> Option<String> {
    let text = state.title(id).map(escape_markdown).or_else(|| find_text(state, id))?;
    Some(quote_without_asides(state, skip_cited_lines(&text), max_chars))
}

/// What the author of an item wrote, as Markdown.
fn find_text(state: &State, id: AnyId) -> Option<String> {
    Some(match id {
        AnyId::EvidenceId(id) => escape_markdown(&title_evidence(state, state.evidence.get(&id)?)),
        AnyId::HypothesisId(id) => state.hypotheses.get(&id)?.text.clone(),
        AnyId::ActionId(id) => state.actions.get(&id)?.text.clone(),
        AnyId::QuestionId(id) => state.questions.get(&id)?.text.clone(),
        AnyId::ContradictionId(id) => state.contradictions.get(&id)?.text.clone(),
        AnyId::FollowUpId(id) => state.follow_ups.get(&id)?.text.clone(),
        AnyId::ParagraphId(id) => state.paragraphs.get(&id)?.versions.last()?.text.clone(),
        AnyId::RetractionId(id) => state.retractions.get(&id)?.why.clone(),
        AnyId::PredictionId(id) => state.describe_prediction(state.predictions.get(&id)?),
        AnyId::FindingId(_) | AnyId::MomentId(_) => claim_text(state, id)?.0,
    })
}

/// An item that is cited with several lines appears once.
fn list_ids(group: &[Cited]) -> Vec<AnyId> {
    let mut seen = BTreeSet::new();
    group.iter().map(|cited| cited.id).filter(|id| seen.insert(*id)).collect()
}

fn text_of(token: Option<&Token>) -> &str {
    if let Some(Token::Text(text)) = token { text } else { "" }
}

/// Consumes the rest of a list such as `E-1, E-2 and F-3`, and with `joins_asides` also the aside
/// that follows it directly. Returns its citations and its tokens.
fn take_group(
    first: Cited,
    rest: &mut VecDeque<Token>,
    joins_asides: bool,
) -> (Vec<Cited>, Vec<Token>) {
    let mut group = vec![first];
    let mut tokens = vec![Token::Citation(first)];
    while let (Some(Token::Text(between)), Some(Token::Citation(next))) =
        (rest.front(), rest.get(1))
        && (SEPARATORS.contains(&between.trim()) || (joins_asides && between == ASIDE_BORDER))
    {
        group.push(*next);
        tokens.extend(rest.drain(..2));
    }
    (group, tokens)
}

/// The evidence that stands for a cited finding: first what it cites by line, and last its control
/// queries and the inputs of its calculations. Empty for any other item.
fn choose_evidence(state: &State, id: AnyId) -> Vec<EvidenceId> {
    let AnyId::FindingId(finding) = id else { return Vec::new() };
    let cites = state.findings.get(&finding).map_or(&[][..], |finding| &finding.cites);
    let mut evidence =
        evidence_behind(state, &[Cite { id, line: None, how: CitationKind::RestsOn }]);
    let records = evidence.iter().filter_map(|id| state.evidence.get(id));
    let inputs: BTreeSet<EvidenceId> = records.flat_map(|record| record.inputs()).collect();
    let is_auxiliary = |id: &EvidenceId| {
        inputs.contains(id) || state.find_run(*id).is_some_and(|run| run.control_of.is_some())
    };
    let is_cited_by_line = |id: &EvidenceId| {
        cites.iter().any(|cite| cite.id == AnyId::from(*id) && cite.line.is_some())
    };
    evidence.sort_by_key(|id| (!is_cited_by_line(id), is_auxiliary(id)));
    evidence.truncate(MAX_EVIDENCE_PER_FINDING);
    evidence
}

/// Whether the rest of the current paragraph or cell has any words.
fn has_words(rest: &VecDeque<Token>) -> bool {
    let is_block_end = |token: &Token| matches!(token, Token::End(element) if !element.is_inline());
    rest.iter().take_while(|token| !is_block_end(token)).any(|token| match token {
        Token::Text(text) => text.contains(char::is_alphanumeric),
        Token::Code(_) | Token::Mention(_) => true,
        _ => false,
    })
}

/// Returns `None` if the citations between `before` and `after` may be part of the sentence.
/// `is_last` says that no word follows them in their paragraph.
fn find_aside<'a>(before: &'a str, after: &'a str, is_last: bool) -> Option<Surroundings<'a>> {
    let opened = before.trim_end_matches("see ");
    if let Some(start) = opened.strip_suffix(['(', '[']) {
        if let Some(end) = after.strip_prefix([')', ']']) {
            return Some(Surroundings { start: start.trim_end(), end });
        }
        // The citations precede a remark, as in `(H-1, high confidence)`.
        let remark = after.strip_prefix([',', ';', ':'])?;
        return Some(Surroundings { start: opened, end: remark.trim_start() });
    }
    let is_in_brackets = before.rfind(['(', '[']) > before.rfind([')', ']']);
    if is_in_brackets && after.starts_with([',', ';', ')', ']']) {
        // The citations follow a remark, as in `(54 s, F-1)`.
        let start = opened.trim_end().strip_suffix([',', ';'])?;
        return Some(Surroundings { start, end: after });
    }
    let start = before.trim_end();
    let follows_text = is_last && start.ends_with(['.', '!', '?']) && !after.starts_with('.');
    follows_text.then_some(Surroundings { start, end: after })
}
