//! Rewrites citations for the reader of a document, and puts cautions beside them.
//!
//! A reader can look up only what the document lists. So a cited finding is replaced by its
//! evidence, any other ID is dropped if it is an aside, and one that is part of a sentence becomes
//! words. The rest of the text stays as it was typed.
//!
//! For example, if F-3 rests on E-4 and E-7, `H-1 is wrong (E-4:26, F-3)` becomes
//! `“The disk is full” is wrong (E-4:26, E-7)`, which is printed with `[1, 2]`.

mod cautions;
mod numbering;
mod provenance;

pub(super) use numbering::resolve;
pub(super) use provenance::{build_reference, place_proof};

use super::format::{DEPENDENCY_FLAG, capitalize, join_ids};
use super::{Block, Document, RETRACTIONS, ids_in};
use crate::actor::Names;
use crate::event::{CitationKind, Cite, Profile};
use crate::evidence_title::title_evidence;
use crate::id::{AnyId, EvidenceId};
use crate::retraction_impact::RetractionImpact;
use crate::rules::evidence_behind;
use crate::state::State;
use crate::text::tokens::{Token, tokenize};
use crate::text::{
    Cited, Prose, citations, escape_markdown, one_line, skip_cited_lines, to_source,
};
use crate::view::context::claim_text;
use crate::view::titles::derive_title;
use cautions::Scope;
use std::collections::{BTreeSet, VecDeque};

const SEPARATORS: [&str; 6] = ["", ",", ";", "and", ", and", "to"];
/// What lies between the two asides in `(E-4) (F-3)`.
const ASIDE_BORDER: &str = ") (";
/// After these words, a citation is part of the sentence.
const PREPOSITIONS: [&str; 13] =
    ["and", "at", "by", "for", "from", "in", "is", "of", "on", "per", "see", "to", "with"];
/// Nouns that introduce an ID.
const KINDS: [&str; 12] = [
    "action",
    "actions",
    "evidence",
    "finding",
    "findings",
    "follow-up",
    "hypotheses",
    "hypothesis",
    "note",
    "prediction",
    "question",
    "questions",
];
/// A longer run of numbers interrupts the sentence. The finding's own page has all its evidence.
const MAX_EVIDENCE_PER_FINDING: usize = 3;
const MAX_QUOTE_CHARS: usize = 120;

/// For a document that is read beside the incident, and so keeps all its IDs.
pub(super) fn add_cautions(mut document: Document, state: &State, names: &Names) -> Document {
    let impact = RetractionImpact::of(state);
    let rewriter =
        Rewriter { state, names, profile: Profile::Internal, listed: None, impact: &impact };
    for section in &mut document.sections {
        let scope = Scope { lists_retractions: section.anchor == RETRACTIONS, ..Scope::default() };
        section.blocks.iter_mut().for_each(|block| rewriter.rewrite_block(block, scope));
    }
    // A caution can name a retracted claim that the document did not mention before.
    let mentioned = ids_in(&document.sections).into_iter();
    document.fallen = mentioned.filter(|id| state.fallen.contains_key(id)).collect();
    document
}

/// The start of a text, without its markup and its citations.
fn quote_without_ids(state: &State, text: &str, max_chars: usize) -> String {
    // Customers get no quotes, so this cannot come back here for a text that cites itself.
    let rewriter = Rewriter {
        state,
        names: &Names::default(),
        profile: Profile::Customer,
        listed: Some(&BTreeSet::new()),
        impact: &RetractionImpact::default(),
    };
    let mut text = Prose::from(text);
    rewriter.rewrite_text(&mut text, Scope { lists_retractions: true, ..Scope::default() });
    one_line(&text.0, max_chars)
}

#[derive(Clone, Copy)]
struct Rewriter<'a> {
    state: &'a State,
    names: &'a Names,
    profile: Profile,
    /// The IDs to keep. `None` keeps all, in a document that is not a post-mortem.
    listed: Option<&'a BTreeSet<AnyId>>,
    impact: &'a RetractionImpact,
}

/// Adjacent citations, with the text on either side.
struct Passage<'a> {
    before: &'a str,
    group: &'a [Cited],
    after: &'a str,
    /// What the text has cited so far.
    earlier: &'a BTreeSet<AnyId>,
    /// Whether only punctuation and other citations follow in its paragraph.
    is_last: bool,
}

impl Rewriter<'_> {
    /// Text that only looks like an ID is kept too.
    fn keeps(&self, id: AnyId) -> bool {
        self.listed.is_none_or(|listed| listed.contains(&id)) || !self.state.has(id)
    }

    fn rewrite_block(&self, block: &mut Block, scope: Scope) {
        match block {
            Block::Heading(_) => {}
            Block::Prose(text)
            | Block::Drawing { caption: text, .. }
            | Block::Chart { caption: text, .. } => self.rewrite_text(text, scope),
            Block::Table { rows, .. } => {
                rows.iter_mut().for_each(|row| self.rewrite_row(row, scope))
            }
        }
    }

    fn rewrite_row(&self, row: &mut [Prose], scope: Scope) {
        let id = row.first().and_then(|cell| cell.0.parse::<AnyId>().ok());
        let id = id.filter(|id| self.keeps(*id));
        let cells = row.get_mut(usize::from(id.is_some())..).unwrap_or_default();
        cells.iter_mut().for_each(|cell| self.rewrite_text(cell, scope));
        if let Some(id) = id {
            self.caution_row(id, cells, scope);
        }
    }

    fn rewrite_text(&self, Prose(text): &mut Prose, scope: Scope) {
        let scope =
            Scope { is_flagged: scope.is_flagged || text.contains(DEPENDENCY_FLAG), ..scope };
        // In a post-mortem, even citations that stay may repeat each other.
        let may_change = |id: AnyId| match self.listed {
            Some(_) => self.state.has(id),
            None => self.needs_caution(id, scope),
        };
        if citations(text).iter().any(|(id, _)| may_change(*id)) {
            *text = to_source(&self.rewrite(tokenize(text).into(), scope));
            if self.listed.is_some() && text.contains(ASIDE_BORDER) {
                *text = join_asides(text);
            }
        }
    }

    fn rewrite(&self, mut rest: VecDeque<Token>, section_scope: Scope) -> Vec<Token> {
        let mut out = Vec::new();
        let mut scope = section_scope;
        let mut earlier = BTreeSet::new();
        while let Some(token) = rest.pop_front() {
            let first = match token {
                Token::Citation(first) => first,
                Token::Image { id, .. } => {
                    let cautions = self.describe_supplies(&[id.into()], true, scope);
                    out.push(token);
                    out.extend(cautions.iter().map(|text| Token::Text(format!(" ({text})"))));
                    continue;
                }
                _ => {
                    out.push(token);
                    continue;
                }
            };
            let before = text_of(out.last()).to_owned();
            let joins_asides = self.listed.is_some() && before.ends_with('(');
            let (group, original) = take_group(first, &mut rest, joins_asides);
            let after = text_of(rest.front()).to_owned();
            // In "Restart it (F-1) (A-1)", one warning is enough.
            let warns_for_next = group.iter().any(|cited| self.is_affected(cited.id))
                && !after.contains(char::is_alphanumeric)
                && matches!(rest.get(1), Some(Token::Citation(_)));
            let is_aside = before.ends_with('(') && after.starts_with(')');
            let is_last = !has_words(&rest);
            let is_untidy = before.ends_with('(')
                || list_ids(&group).len() < group.len()
                || (is_last && after.trim() == "(");
            let needs_tidying = is_untidy
                && self.listed.is_some()
                && group.iter().all(|cited| self.state.has(cited.id));
            if group.iter().all(|cited| self.keeps(cited.id)) && !needs_tidying {
                let cautions = self.list_cautions(&list_ids(&group), true, scope).join("; ");
                out.extend(original);
                if !cautions.is_empty() {
                    let text =
                        if is_aside { format!("; {cautions}") } else { format!(" ({cautions})") };
                    out.push(Token::Text(text));
                }
            } else {
                out.truncate(out.len() - usize::from(!before.is_empty()));
                rest.drain(..usize::from(!after.is_empty()));
                let passage = Passage {
                    before: &before,
                    group: &group,
                    after: &after,
                    earlier: &earlier,
                    is_last,
                };
                out.push(Token::Text(self.replace(&passage, scope)));
            }
            earlier.extend(self.list_kept(&group).iter().map(|cited| cited.id));
            scope.is_flagged = section_scope.is_flagged || warns_for_next;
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

    /// Rewrites adjacent citations together with the text around them.
    fn replace(&self, passage: &Passage, scope: Scope) -> String {
        let &Passage { before, group, after, earlier, is_last } = passage;
        let aside = trim_remark(before, after).or_else(|| trim_aside(before, group, after));
        // The report may have put an aside of its own after the citation that ends a typed text.
        let aside = aside.or_else(|| {
            let is_before_aside = is_last && after.trim() == "(";
            if is_before_aside { Some((trim_aside(before, group, "")?.0, after)) } else { None }
        });
        let mut ids = list_ids(group);
        let mut kept = self.list_kept(group);
        let mut printed = list_ids(&kept);
        let (start, end) = match aside {
            Some((start, end)) => {
                // Citations after the last sentence need not repeat those within it.
                let is_closing = ends_sentence(start) || start.ends_with(')');
                if is_closing && !end.contains(char::is_alphanumeric) {
                    kept.retain(|cited| !earlier.contains(&cited.id));
                    ids.retain(|id| !earlier.contains(id));
                    printed.retain(|id| !earlier.contains(id));
                }
                (start.to_owned(), end)
            }
            None if points_to_source(before) && !kept.is_empty() && group.iter().all(is_source) => {
                (format!("{before}{}", join_ids(kept.drain(..))), after)
            }
            None => {
                kept.retain(|cited| !ids.contains(&cited.id));
                (self.continue_sentence(before, group, scope), after)
            }
        };
        let cautions = self.list_cautions_beside(&ids, &printed, aside.is_none(), scope).join("; ");
        let has_caution = !cautions.is_empty();
        let mut asides = vec![join_ids(kept), cautions];
        asides.retain(|aside| !aside.is_empty());
        // Citations get parentheses of their own, which are printed as the brackets of numbers.
        let separate = asides.join(ASIDE_BORDER);
        if asides.is_empty() {
            format!("{start}{end}")
        } else if start.ends_with('(')
            && let Some((remark, rest)) = split_remark(end)
        {
            format!("{start}{remark}) ({separate}){rest}")
        } else if start.ends_with(['(', '[']) {
            format!("{start}{}; {end}", asides.join("; "))
        } else if start.is_empty() && end.starts_with(char::is_uppercase) {
            format!("({separate}) {end}")
        } else if has_caution && let Some(sentence) = start.strip_suffix('.') {
            // After the full stop, a caution could be read as the start of the next sentence.
            format!("{sentence} ({separate}).{end}")
        } else {
            format!("{start} ({separate}){end}")
        }
    }

    /// Appends words for citations that are part of the sentence.
    fn continue_sentence(&self, before: &str, group: &[Cited], scope: Scope) -> String {
        let keeps_any = group.iter().any(|cited| self.keeps(cited.id));
        let before = if keeps_any { before } else { trim_kind(before) };
        let retracted = self.name_if_retracted(&list_ids(group), scope);
        let mut distinct = group.to_vec();
        distinct.dedup_by_key(|cited| cited.id);
        let words = retracted.unwrap_or_else(|| self.describe_all(&distinct));
        format!("{before}{}", if ends_sentence(before) { capitalize(&words) } else { words })
    }

    /// Several items of one kind get a plural, so that the verb still agrees.
    fn describe_all(&self, group: &[Cited]) -> String {
        let names: Vec<String> = group.iter().map(|cited| self.describe(*cited)).collect();
        let mut rest = group.iter();
        let phrases = names.chunk_by(String::eq).filter_map(|same| {
            let last = rest.nth(same.len() - 1)?.id;
            let (singular, plural) = describe_kind(last);
            let name = same.first()?.as_str();
            Some(if same.len() > 1 && name == singular { plural } else { name })
        });
        phrases.collect::<Vec<_>>().join(" and ")
    }

    fn describe(&self, cited: Cited) -> String {
        if self.keeps(cited.id) {
            return cited.to_string();
        }
        self.quote(cited.id).unwrap_or_else(|| describe_kind(cited.id).0.to_owned())
    }

    /// Customers learn only the kind of item, and only the internal version quotes findings.
    fn quote(&self, id: AnyId) -> Option<String> {
        let may_quote = match id {
            AnyId::HypothesisId(_) | AnyId::ActionId(_) => self.profile != Profile::Customer,
            AnyId::FindingId(_) | AnyId::MomentId(_) => self.profile == Profile::Internal,
            _ => false,
        };
        if !may_quote {
            return None;
        }
        let whole = summarize_item(self.state, id, usize::MAX)?;
        // A quote with an aliased name stays whole, because a cut name would not match its alias.
        let has_alias = self.profile != Profile::Internal
            && self.state.aliases.keys().any(|name| whole.contains(name.as_str()));
        let quote =
            if has_alias { whole } else { summarize_item(self.state, id, MAX_QUOTE_CHARS)? };
        // A finding that stands is named better by its evidence than by a fragment.
        let is_standing_finding = matches!(id, AnyId::FindingId(_)) && !self.is_retracted(id);
        if is_standing_finding && quote.ends_with('…') {
            return None;
        }
        Some(format!("“{}”", quote.trim_end_matches('.')))
    }
}

/// The title of an item or the start of its text, as plain text without IDs.
pub(super) fn summarize_item(state: &State, id: AnyId, max_chars: usize) -> Option<String> {
    let text = match (state.title(id), id) {
        (Some(title), _) => escape_markdown(title),
        (None, AnyId::HypothesisId(id)) => {
            let hypothesis = state.hypotheses.get(&id)?;
            let title = derive_title(state, hypothesis);
            title.map_or_else(|| hypothesis.text.clone(), |title| escape_markdown(&title))
        }
        (None, AnyId::EvidenceId(id)) => {
            escape_markdown(&title_evidence(state, state.evidence.get(&id)?))
        }
        (None, AnyId::ActionId(id)) => state.actions.get(&id)?.text.clone(),
        (None, AnyId::QuestionId(id)) => state.questions.get(&id)?.text.clone(),
        (None, AnyId::ContradictionId(id)) => state.contradictions.get(&id)?.text.clone(),
        (None, AnyId::FollowUpId(id)) => state.follow_ups.get(&id)?.text.clone(),
        (None, AnyId::ParagraphId(id)) => state.paragraphs.get(&id)?.versions.last()?.text.clone(),
        (None, _) => claim_text(state, id)?.0,
    };
    Some(quote_without_ids(state, skip_cited_lines(&text), max_chars))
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

/// Turns `(E-4) (E-7)` into `(E-4, E-7)`.
fn join_asides(text: &str) -> String {
    let mut tokens: Vec<Token> = Vec::new();
    for token in tokenize(text) {
        if let (Token::Citation(_), [.., Token::Citation(_), Token::Text(between)]) =
            (&token, tokens.as_mut_slice())
            && between == ASIDE_BORDER
        {
            ", ".clone_into(between);
        }
        tokens.push(token);
    }
    to_source(&tokens)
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

/// Splits at the parenthesis that closes a remark, unless the remark has parentheses of its own.
fn split_remark(text: &str) -> Option<(&str, &str)> {
    text.split_once(')').filter(|(remark, _)| !remark.contains('('))
}

fn is_source(cited: &Cited) -> bool {
    matches!(cited.id, AnyId::EvidenceId(_) | AnyId::FindingId(_))
}

/// After "see", the numbers of the evidence read better than words.
fn points_to_source(before: &str) -> bool {
    let before = before.trim_end().trim_end_matches(" also");
    before.rsplit([' ', '(']).next().is_some_and(|word| word.eq_ignore_ascii_case("see"))
}

fn ends_sentence(text: &str) -> bool {
    text.is_empty() || text.trim_end().ends_with(['.', '!', '?'])
}

/// If the sentence is complete without the citations, returns the text on either side without the
/// punctuation that set them off.
fn trim_aside<'a>(before: &'a str, group: &[Cited], after: &'a str) -> Option<(&'a str, &'a str)> {
    let opened = before.trim_end_matches("see ").strip_suffix(['(', '[']);
    if let Some((before, after)) = opened.zip(after.strip_prefix([')', ']'])) {
        return Some((before.trim_end(), after));
    }
    let (start, next) = (before.trim_end(), after.trim_start());
    // "Cite" puts a citation before the sentence that is then typed.
    if before.is_empty() && next.starts_with(char::is_uppercase) {
        return Some((before, next));
    }
    if ends_sentence(start) && !start.is_empty() {
        let is_alone = next.chars().next().is_none_or(|first| first == '.' || first.is_uppercase());
        return is_alone.then(|| (start, after.trim_start_matches('.')));
    }
    let last_word = start.rsplit(' ').next().unwrap_or_default().to_lowercase();
    let ends_clause = next.is_empty() || next.starts_with(['.', ',', ';', ')']);
    (group.iter().all(is_source) && ends_clause && !PREPOSITIONS.contains(&last_word.as_str()))
        .then(|| (start.trim_end_matches([':', ',', ';']), after))
}

/// Handles citations that share their parentheses with a remark, as in `(H-1, high confidence)`,
/// and those that only qualify a noun, as in `the E-4 chart`.
fn trim_remark<'a>(before: &'a str, after: &'a str) -> Option<(&'a str, &'a str)> {
    let opened = before.trim_end_matches("see ");
    if opened.ends_with(['(', '[']) {
        return Some((opened, after.strip_prefix([',', ';', ':'])?.trim_start()));
    }
    let listed = opened.trim_end().strip_suffix([',', ';']);
    let is_inside = before.rfind(['(', '[']) > before.rfind([')', ']']);
    if let Some(listed) = listed.filter(|_| is_inside && after.starts_with([',', ';', ')', ']'])) {
        return Some((listed, after));
    }
    let start = before.strip_suffix(' ')?;
    let has_article = start.rsplit(' ').next()?.eq_ignore_ascii_case("the");
    (has_article && after.starts_with(' ')).then_some((start, after))
}

/// Removes the noun of a phrase such as `the hypothesis H-1`, which the description replaces.
fn trim_kind(before: &str) -> &str {
    fn strip<'a>(text: &'a str, words: &[&str]) -> Option<&'a str> {
        let word = text.strip_suffix(' ')?.rsplit([' ', '(']).next()?;
        let is_known = words.iter().any(|known| known.eq_ignore_ascii_case(word));
        text.get(..text.len() - word.len() - 1).filter(|_| is_known)
    }
    strip(before, &KINDS).map_or(before, |start| strip(start, &["the", "our"]).unwrap_or(start))
}

/// The singular and the plural.
fn describe_kind(id: AnyId) -> (&'static str, &'static str) {
    match id {
        AnyId::EvidenceId(_) => ("our data", "our data"),
        AnyId::FindingId(_) => ("our analysis", "our analyses"),
        AnyId::HypothesisId(_) => ("one hypothesis", "several hypotheses"),
        AnyId::QuestionId(_) => ("a question", "several questions"),
        AnyId::RetractionId(_) => ("a retraction", "several retractions"),
        AnyId::ParagraphId(_) => ("a note", "several notes"),
        AnyId::MomentId(_) => ("an event", "several events"),
        AnyId::PredictionId(_) => ("a prediction", "several predictions"),
        AnyId::ContradictionId(_) => ("a contradiction", "several contradictions"),
        AnyId::ActionId(_) => ("a mitigation", "several mitigations"),
        AnyId::FollowUpId(_) => ("a follow-up", "several follow-ups"),
    }
}
