//! Finds open points to resolve before publishing a post-mortem. They never block an export.

mod gaps;
mod summary;

pub(crate) use gaps::list_gaps;
pub use gaps::{IMPACT_GAP, UNRESOLVED_GAP};
pub(super) use summary::list_open_points;

use crate::id::{
    ActionId, AnyId, ContradictionId, FindingId, FollowUpId, HypothesisId, ParagraphId, QuestionId,
};
use crate::model::event::{Attribute, CitationKind, Cite, Milestone, Part};
use crate::model::state::State;
use crate::rules::action_status::pending_actions;
use crate::rules::drafts::list_quotes;
use crate::rules::retraction_impact::{RetractionImpact, needs_no_review};
use crate::rules::steps::rows::list_steps;
use crate::rules::{
    Absence, HypothesisState, Unmeasured, Verdict, absence_of_finding, current_verdict,
    explanations, missing_milestones, state_of,
};
use crate::text::tokens::{Element, Token, tokenize};
use crate::text::{citations, code_span, one_line};
use serde::{Deserialize, Serialize};

/// An open point in the post-mortem.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Lint {
    /// A sentence contains a number but cites no evidence or finding.
    UncitedNumber {
        place: Place,
        /// Truncated to 160 characters.
        sentence: String,
    },
    /// A relative time, such as "yesterday".
    RelativeTime {
        place: Place,
        words: String,
    },
    /// An item depends on a retracted claim and has not been reaffirmed.
    RestsOnFallen(AnyId),
    /// The text at this location depends on a retracted claim.
    TextRestsOnFallen(Place),
    /// A finding relies on a zero or empty result that no control has verified.
    AbsenceUnproven {
        finding: FindingId,
        absence: Absence,
    },
    OpenQuestion(QuestionId),
    OpenContradiction(ContradictionId),
    /// An untested hypothesis.
    NeverAttacked(HypothesisId),
    /// The proposed cause was later refuted.
    CauseRefuted(HypothesisId),
    /// An action whose effect was not measured.
    Unmeasured {
        action: ActionId,
        why: Unmeasured,
    },
    /// A paragraph with conflicting edits.
    Conflict(ParagraphId),
    /// An open follow-up has no owner, due date, ticket or related claim.
    FollowUpLacks {
        follow_up: FollowUpId,
        /// The missing fields, as display text.
        lacks: String,
    },
    /// The finding's fix has not been checked.
    MendUnchecked(FindingId),
    /// A check showed that the fix does not address the finding.
    MendMisses(FindingId),
    /// A milestone was reached but has no timeline entry.
    NoMoment(Milestone),
}

impl Lint {
    pub fn message(&self) -> String {
        match self {
            Self::UncitedNumber { place, sentence } => {
                format!("{} states a number without citing evidence: \"{sentence}\"", place.label())
            }
            Self::RelativeTime { place, words } => {
                format!("{} says \"{words}\", which depends on when it is read", place.label())
            }
            Self::RestsOnFallen(id) => format!("{id} depends on a retracted claim"),
            Self::TextRestsOnFallen(place) => {
                format!("{} depends on a retracted claim", place.label())
            }
            Self::AbsenceUnproven { finding, absence: Absence::ControlFailed { control } } => {
                format!(
                    "{finding} relies on a zero whose control query also found nothing ({control})"
                )
            }
            Self::AbsenceUnproven { finding, .. } => {
                format!("{finding} relies on an unverified zero")
            }
            Self::OpenQuestion(question) => format!("{question} is open"),
            Self::OpenContradiction(contradiction) => format!("{contradiction} is not explained"),
            Self::NeverAttacked(hypothesis) => format!("{hypothesis} was never tested"),
            Self::CauseRefuted(hypothesis) => {
                format!("{hypothesis} was marked as the root cause and later ruled out")
            }
            Self::Unmeasured { action, why: Unmeasured::NoExpectation } => {
                format!("{action} has no recorded outcome")
            }
            Self::Unmeasured { action, why: Unmeasured::TooFewPoints } => {
                format!("{action} has no conclusive measurement")
            }
            Self::Unmeasured { action, .. } => format!("{action} has not been measured"),
            Self::Conflict(paragraph) => format!("{paragraph} has conflicting edits"),
            Self::FollowUpLacks { follow_up, lacks } => format!("{follow_up} has {lacks}"),
            Self::MendUnchecked(finding) => format!("{finding} has a fix that nobody has checked"),
            Self::MendMisses(finding) => format!("{finding} has a fix that does not address it"),
            Self::NoMoment(milestone) => {
                format!("The milestone \"{}\" has no time", milestone.as_str())
            }
        }
    }

    /// The item to open in order to resolve this point, if it concerns one.
    pub fn target(&self) -> Option<AnyId> {
        match self {
            Self::UncitedNumber { place, .. }
            | Self::RelativeTime { place, .. }
            | Self::TextRestsOnFallen(place) => match place {
                Place::Impact | Place::Stand | Place::Part(_) => None,
                Place::Thing(id) => Some(*id),
            },
            Self::RestsOnFallen(id) => Some(*id),
            Self::AbsenceUnproven { finding, .. } => Some((*finding).into()),
            Self::OpenQuestion(id) => Some((*id).into()),
            Self::OpenContradiction(id) => Some((*id).into()),
            Self::NeverAttacked(id) | Self::CauseRefuted(id) => Some((*id).into()),
            Self::Unmeasured { action, .. } => Some((*action).into()),
            Self::Conflict(id) => Some((*id).into()),
            Self::FollowUpLacks { follow_up, .. } => Some((*follow_up).into()),
            Self::MendUnchecked(finding) | Self::MendMisses(finding) => Some((*finding).into()),
            Self::NoMoment(_) => None,
        }
    }
}

impl Place {
    pub(super) fn label(self) -> String {
        match self {
            Self::Impact => "The impact".to_owned(),
            Self::Stand => "The status summary".to_owned(),
            Self::Part(part) => format!("The text of \"{}\"", super::sections::heading(part)),
            Self::Thing(id) => id.to_string(),
        }
    }
}

/// The location of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Place {
    Impact,
    /// The latest status summary.
    Stand,
    /// A manually written post-mortem section.
    Part(Part),
    /// A note paragraph or a timeline entry.
    Thing(AnyId),
}

const MAX_SENTENCE_CHARS: usize = 160;

/// A number after one of these words is a name.
const NUMBERED_NOUNS: [&str; 6] = ["broker", "build", "http", "release", "sev", "version"];

const RELATIVE_TIMES: [&str; 10] = [
    "yesterday",
    "today",
    "tomorrow",
    "last night",
    "this morning",
    "tonight",
    "an hour ago",
    "recently",
    "just now",
    "minutes ago",
];

/// Returns all open points in reading order.
pub fn lint(state: &State) -> Vec<Lint> {
    let impact = RetractionImpact::of(state);
    let mut lints = Vec::new();
    for check in
        [check_sections, check_note, check_timeline, check_findings, check_hypotheses, check_tasks]
    {
        check(state, &impact, &mut lints);
    }
    let open = state.questions.values().filter(|question| state.is_open(question));
    // An unanswered refuter is reported through its hypothesis.
    lints.extend(
        open.filter(|question| question.refutes.is_none())
            .map(|question| Lint::OpenQuestion(question.id)),
    );
    lints
}

fn check_sections(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    let conclusion =
        |part, attribute| (Place::Part(part), state.authored_attribute(None, attribute));
    let texts = [
        (Place::Impact, state.impact.last().map(|latest| &**latest)),
        (Place::Stand, state.stand.last().map(|latest| &**latest)),
        conclusion(Part::Hypotheses, Attribute::RootCause),
        conclusion(Part::Actions, Attribute::Resolution),
    ];
    let parts = state.parts.iter().map(|(part, written)| (Place::Part(*part), &**written));
    for (place, written) in
        texts.into_iter().filter_map(|(place, text)| Some((place, text?))).chain(parts)
    {
        check_section(state, place, &written.text, &written.cites, lints);
        lints.extend(
            impact.for_citations(state, &written.cites).map(|_| Lint::TextRestsOnFallen(place)),
        );
    }
}

/// A passage that is quoted from a cited item, as in a draft, has that item as its source.
fn check_section(state: &State, place: Place, text: &str, cites: &[Cite], lints: &mut Vec<Lint>) {
    let mut own_words = text.to_owned();
    for quote in list_quotes(state, cites) {
        own_words = own_words.replace(&quote, "…");
    }
    let mut found = Vec::new();
    check_text(place, text, &mut found);
    if own_words != text {
        let is_about_number = |lint: &Lint| matches!(lint, Lint::UncitedNumber { .. });
        let mut unquoted = Vec::new();
        check_text(place, &own_words, &mut unquoted);
        if !unquoted.iter().any(is_about_number) {
            found.retain(|lint| !is_about_number(lint));
        }
    }
    lints.extend(found);
}

fn check_note(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    for paragraph in state.paragraphs.values().filter(|paragraph| !state.is_retracted(paragraph.id))
    {
        for version in
            paragraph.versions.iter().filter(|version| paragraph.heads.contains(&version.stamp.seq))
        {
            check_section(
                state,
                Place::Thing(paragraph.id.into()),
                &version.text,
                &version.cites,
                lints,
            );
        }
        lints.extend((paragraph.heads.len() > 1).then_some(Lint::Conflict(paragraph.id)));
        check_dependencies(impact, paragraph.id.into(), lints);
    }
}

fn check_timeline(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    for entry in state.timeline_entries().filter(|entry| !state.is_retracted(entry.id)) {
        // An entry's citations cover its whole text.
        if !entry.cites.iter().any(|cite| cite.how == CitationKind::RestsOn) {
            check_text(Place::Thing(entry.id.into()), &entry.text, lints);
        }
        check_dependencies(impact, entry.id.into(), lints);
    }
    lints.extend(missing_milestones(state).into_iter().map(Lint::NoMoment));
}

fn check_findings(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    for finding in state.findings.values().filter(|finding| !state.is_retracted(finding.id)) {
        let unproven = absence_of_finding(state, finding).filter(|absence| !absence.holds());
        lints
            .extend(unproven.map(|absence| Lint::AbsenceUnproven { finding: finding.id, absence }));
        lints.extend(finding.mended.as_ref().and_then(|fix| match &fix.checked {
            None => Some(Lint::MendUnchecked(finding.id)),
            Some((_, false, _)) => Some(Lint::MendMisses(finding.id)),
            Some((_, true, _)) => None,
        }));
        check_dependencies(impact, finding.id.into(), lints);
    }
}

fn check_hypotheses(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    let explained = explanations(state);
    for hypothesis in state.hypotheses.values() {
        match state_of(state, hypothesis) {
            HypothesisState::Untested if state.superseded_by(hypothesis.id).is_none() => {
                lints.push(Lint::NeverAttacked(hypothesis.id))
            }
            HypothesisState::Surviving(_)
                if explained.iter().any(|cause| cause.id == hypothesis.id)
                    && hypothesis.refuters.iter().all(|test| test.looks.is_empty()) =>
            {
                lints.push(Lint::NeverAttacked(hypothesis.id))
            }
            HypothesisState::Refuted if hypothesis.cause.is_some() => {
                lints.push(Lint::CauseRefuted(hypothesis.id))
            }
            _ => {}
        }
        if needs_no_review(state, hypothesis.id.into()) {
            continue;
        }
        let steps = state.authored_attribute(Some(hypothesis.id.into()), Attribute::Steps);
        if steps.is_some()
            && list_steps(state, hypothesis)
                .iter()
                .any(|step| step.is_flagged && !step.is_retracted)
        {
            lints.push(Lint::TextRestsOnFallen(Place::Thing(hypothesis.id.into())));
        } else {
            check_dependencies(impact, hypothesis.id.into(), lints);
        }
    }
    for contradiction in state.contradictions.values() {
        lints.extend(
            contradiction.explained.is_none().then_some(Lint::OpenContradiction(contradiction.id)),
        );
        check_dependencies(impact, contradiction.id.into(), lints);
    }
}

fn check_tasks(state: &State, impact: &RetractionImpact, lints: &mut Vec<Lint>) {
    for action in state.actions.values() {
        if let Some(Verdict::Unmeasured(why)) = current_verdict(state, action)
            && state.stated_outcome(action.id).is_none()
        {
            lints.push(Lint::Unmeasured { action: action.id, why });
        }
        check_dependencies(impact, action.id.into(), lints);
    }
    if state.past_onset().is_some() {
        let why = Unmeasured::NoExpectation;
        lints.extend(
            pending_actions(state).map(|action| Lint::Unmeasured { action: action.id, why }),
        );
    }
    for follow_up in state.follow_ups.values().filter(|follow_up| follow_up.closed.is_none()) {
        let lacks = [
            follow_up.owner.is_empty().then_some("no owner"),
            follow_up.due.is_none().then_some("no due date"),
            follow_up.ticket.is_empty().then_some("no ticket"),
            (follow_up.answers.is_none() && follow_up.cites.is_empty())
                .then_some("no claim that it addresses"),
        ];
        let lacks: Vec<&str> = lacks.into_iter().flatten().collect();
        if !lacks.is_empty() {
            lints.push(Lint::FollowUpLacks { follow_up: follow_up.id, lacks: lacks.join(", ") });
        }
        check_dependencies(impact, follow_up.id.into(), lints);
    }
}

fn check_dependencies(impact: &RetractionImpact, id: AnyId, lints: &mut Vec<Lint>) {
    lints.extend(impact.for_item(id).map(|_| Lint::RestsOnFallen(id)));
}

/// Checks each sentence for uncited numbers and relative times.
fn check_text(place: Place, text: &str, lints: &mut Vec<Lint>) {
    for paragraph in extract_prose(text).lines() {
        check_paragraph(place, paragraph, lints);
    }
}

fn cites_source(text: &str) -> bool {
    citations(text).iter().any(|(id, _)| matches!(id, AnyId::EvidenceId(_) | AnyId::FindingId(_)))
}

/// Citations that stand alone after the last sentence cover the whole paragraph.
fn check_paragraph(place: Place, paragraph: &str, lints: &mut Vec<Lint>) {
    let sentences = split_sentences(paragraph);
    let is_covered = sentences
        .last()
        .is_some_and(|last| !last.contains(char::is_lowercase) && cites_source(last));
    for sentence in sentences {
        let cited = is_covered || cites_source(&sentence);
        if !cited && contains_number(&sentence) {
            lints.push(Lint::UncitedNumber {
                place,
                sentence: one_line(&sentence, MAX_SENTENCE_CHARS),
            });
        }
        let lower = sentence.to_lowercase();
        let relative = RELATIVE_TIMES.iter().find(|words| {
            lower.match_indices(**words).any(|(at, _)| is_word(&lower, at, words.len()))
        });
        lints
            .extend(relative.map(|words| Lint::RelativeTime { place, words: (*words).to_owned() }));
    }
}

fn is_word(text: &str, at: usize, length: usize) -> bool {
    let before = text.get(..at).and_then(|before| before.chars().next_back());
    let after = text.get(at + length..).and_then(|after| after.chars().next());
    !before.is_some_and(char::is_alphanumeric) && !after.is_some_and(char::is_alphanumeric)
}

/// Returns one line per paragraph and list item, without code blocks and tables.
fn extract_prose(source: &str) -> String {
    let mut prose = String::new();
    let mut table_start = 0;
    for token in tokenize(source) {
        match token {
            Token::Text(text) | Token::Mention(text) => prose.push_str(&text),
            Token::Code(code) => prose.push_str(&code_span(&code)),
            Token::Citation(citation) => prose.push_str(&citation.to_string()),
            Token::LineBreak => prose.push(' '),
            Token::Start(Element::Table) => table_start = prose.len(),
            Token::End(Element::Table) => prose.truncate(table_start),
            Token::Start(element) if !element.is_inline() => prose.push('\n'),
            _ => {}
        }
    }
    prose
}

/// A period between digits or before a lowercase letter does not end a sentence.
fn split_sentences(text: &str) -> Vec<String> {
    let mut sentences = Vec::new();
    let characters: Vec<char> = text.chars().collect();
    let mut sentence = String::new();
    for (index, character) in characters.iter().enumerate() {
        sentence.push(*character);
        let ends = matches!(character, '.' | '!' | '?')
            && characters.get(index + 1).is_none_or(|next| next.is_whitespace())
            && characters.get(index + 2).is_none_or(|next| !next.is_lowercase());
        if ends {
            sentences.push(std::mem::take(&mut sentence));
        }
    }
    sentences.push(sentence);
    sentences.retain(|sentence| !sentence.trim().is_empty());
    sentences
}

/// Whether the sentence contains a number other than a time, date, version, ID or code.
fn contains_number(sentence: &str) -> bool {
    let mut outside = String::new();
    for (index, part) in sentence.split('`').enumerate() {
        outside.push_str(if index % 2 == 0 { part } else { " " });
    }
    let words: Vec<&str> = outside
        .split_whitespace()
        .map(|word| word.trim_matches(|character: char| "(),;:.!?\"'".contains(character)))
        .collect();
    words.iter().enumerate().any(|(index, word)| {
        let neighbours =
            [index.checked_sub(1).and_then(|before| words.get(before)), words.get(index + 1)];
        // "2 to 10 September", "3 and 4 May".
        let begins_days =
            words.get(index + 1).is_some_and(|next| ["to", "and", "or"].contains(next))
                && words.get(index + 3).is_some_and(|next| is_month(next));
        let beside_month =
            begins_days || neighbours.into_iter().flatten().any(|next| is_month(next));
        let [before, after] = neighbours.map(|word| word.unwrap_or(&"").to_lowercase());
        let is_name = NUMBERED_NOUNS.contains(&before.as_str()) || is_status(&before, word, &after);
        !is_name
            && word.starts_with(|first: char| first.is_ascii_digit())
            && !beside_month
            && !is_time_or_version(word)
            && !is_month(word)
    })
}

/// Distinguishes `answers 504` from `returned 500 rows`.
fn is_status(before: &str, word: &str, after: &str) -> bool {
    const VERBS: [&str; 6] = ["answer", "answered", "answers", "return", "returned", "returns"];
    let is_counted = after == "of" || (after.len() > 3 && after.ends_with('s'));
    matches!(word.parse(), Ok(400..=599_u16))
        && (before == "status" || VERBS.contains(&before) && !is_counted)
}

fn is_month(word: &str) -> bool {
    const MONTHS: [&str; 12] = [
        "january",
        "february",
        "march",
        "april",
        "may",
        "june",
        "july",
        "august",
        "september",
        "october",
        "november",
        "december",
    ];
    let word = word.to_lowercase();
    word.len() >= 3 && MONTHS.iter().any(|month| month.starts_with(&word))
}

/// Matches `17:41`, `2026-09-10`, `3.7.0` and `2.x`.
fn is_time_or_version(word: &str) -> bool {
    let digits_between = |separator: char| {
        word.contains(separator)
            && word
                .split(separator)
                .all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let dots = word.matches('.').count();
    digits_between(':')
        || word.matches('-').count() == 2 && digits_between('-')
        || dots == 2 && digits_between('.')
        || word.ends_with(".x")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count_lints(text: &str) -> usize {
        let mut lints = Vec::new();
        check_text(Place::Impact, text, &mut lints);
        lints.len()
    }

    #[test]
    fn a_status_code_needs_no_citation() {
        assert_eq!(count_lints("The gateway answers 504. Its status 502 is rare."), 0);
        assert_eq!(count_lints("It returned 500 rows. We lost 504. It answered 40."), 3);
    }

    #[test]
    fn a_number_needs_a_citation_in_its_own_sentence() {
        assert_eq!(count_lints("Consumers were 2 to 40 hours behind (E-8)."), 0);
        assert_eq!(
            count_lints("Consumers were 2 to 40 hours behind. It was seen at once (E-8)."),
            1
        );
    }

    #[test]
    fn closing_citations_cover_their_paragraph_only() {
        assert_eq!(count_lints("It took 40 hours. Then 2 failed. E-8 F-4\n\nNow 3 fail."), 1);
    }

    #[test]
    fn citing_a_hypothesis_does_not_support_a_number() {
        assert_eq!(count_lints("It is 2.8 times as fast (H-4)."), 1);
    }

    #[test]
    fn times_dates_versions_and_code_need_no_citation() {
        for text in [
            "At 17:41 they stopped.",
            "Since 2 September it fails.",
            "From 2 to 10 September 2026 it failed.",
            "On 2026-09-10.",
            "Release 4.12 returns HTTP 500.",
            "With 3.7.0 and 2.x alike.",
            "`num.io.threads=36`",
            "1. Restart\n2. Watch\n```\nKilled. Exit 137\n```",
        ] {
            assert_eq!(count_lints(text), 0, "{text}");
        }
    }

    #[test]
    fn a_decimal_point_does_not_end_a_sentence() {
        assert_eq!(
            split_sentences("It rose 2.8 times (F-27). Then it fell."),
            ["It rose 2.8 times (F-27).", " Then it fell."]
        );
    }

    #[test]
    fn each_item_of_a_list_is_a_sentence_of_its_own() {
        assert_eq!(count_lints("Known:\n- 36 handlers (E-1)\n- 500 places"), 1);
    }

    #[test]
    fn relative_times_are_reported() {
        assert_eq!(count_lints("It broke yesterday."), 1);
        assert_eq!(count_lints("The todays of this text."), 0);
    }
}
