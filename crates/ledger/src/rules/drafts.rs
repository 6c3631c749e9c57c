//! Drafts of the status, the impact and a conclusion. Nothing is stored until a person accepts one.
//!
//! A draft quotes causes, findings, actions and verdicts whole, and adds only labels and citations, as in
//! `Root cause: Release 4.2 leaks connections, so checkouts wait (H-1).` It is offered for a field
//! that is empty, [stale](crate::rules::stale), or older than what the draft reports.

use crate::id::AnyId;
use crate::model::command::ReportField;
use crate::model::state::{Action, AuthoredText, Done, Hypothesis, State};
use crate::rules::action_status::{ActionStatus, judge_action};
use crate::rules::find_retraction_warning;
use crate::rules::stale::{StaleSummary, check_live_summary, find_elimination};
use crate::rules::steps::StepRole;
use crate::rules::titles::{Statement, StepText, find_report_title, is_copy_of_finding};
use crate::rules::{
    backing_findings, explanations, is_candidate, list_disputes_of, list_done_actions, root_causes,
};
use crate::text::{citations, headline, lead, skip_cited_lines};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// About two lines of the report's heading.
const MAX_TITLE_CHARS: usize = 90;
/// More citations than these would crowd the one sentence of a conclusion.
const MAX_CITED_SUPPORT: usize = 3;
/// How many eliminated hypotheses a status that an earlier release drafted can name.
const MAX_ELIMINATED: usize = 2;
const ROOT_CAUSE: &str = "Root cause";

/// Markdown for each field that is empty, stale, or older than what its draft reports.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drafts {
    pub impact: Option<String>,
    pub status: Option<String>,
    /// Why the written texts are out of date.
    #[serde(default)]
    pub stale: StaleSummary,
}

impl Drafts {
    /// For a reader who cannot accept a draft.
    #[must_use]
    pub fn keep_only_warnings(self) -> Self {
        Self { stale: self.stale, ..Self::default() }
    }
}

struct Draft {
    text: String,
    /// The last event that should replace what a person wrote; 0 if none should.
    seq: u64,
}

impl Draft {
    fn join(self, next: Self) -> Self {
        Self { text: format!("{} {}", self.text, next.text), seq: self.seq.max(next.seq) }
    }
}

pub fn draft_summary(state: &State) -> Drafts {
    let stale = check_live_summary(state);
    if state.past_onset().is_some() {
        return Drafts { stale, ..Drafts::default() };
    }
    let written_impact = state.impact.last().map(AsRef::as_ref);
    let written_status = state.stand.last().map(AsRef::as_ref);
    let impact = Some(draft_final_impact(state)).filter(|text| !text.is_empty());
    let impact = impact.map(|text| Draft { text, seq: 0 });
    Drafts {
        impact: offer(impact, written_impact, stale.impact.as_deref()),
        status: offer(draft_status(state), written_status, stale.status.as_deref()),
        stale,
    }
}

/// The impact until somebody has written one. It has every finding about the impact, because a written
/// statement takes their place in the report.
pub(crate) fn draft_final_impact(state: &State) -> String {
    let first = draft_impact_statement(state).unwrap_or_default();
    let cited = citations(&first);
    let others = state
        .list_impact_findings()
        .filter(|finding| cited.iter().all(|(id, _)| *id != AnyId::from(finding.id)))
        .map(|finding| cite(skip_cited_lines(&finding.text), finding.id.into()));
    let sentences: Vec<String> = std::iter::once(first.clone()).chain(others).collect();
    sentences.join(" ").trim_start().to_owned()
}

/// The sentences in which a drafted status states the explanations and the doubts about them.
pub(super) fn list_cause_quotes(state: &State) -> Vec<String> {
    let describe = |hypothesis| describe_explanation(state, hypothesis);
    explanations(state).into_iter().flat_map(describe).collect()
}

/// The status that earlier releases drafted without an explanation, and each start of it. For example,
/// `H-2 was ruled out: “DNS is slow”. No hypothesis is leading.`
pub(super) fn list_elimination_quotes(state: &State) -> Vec<String> {
    let mut eliminated: Vec<_> = state
        .list_hypotheses()
        .filter(|found| !state.is_retracted(found.id) && !is_candidate(state, found))
        .filter_map(|found| Some((find_elimination(state, found)?, found)))
        .collect();
    if eliminated.is_empty() || !explanations(state).is_empty() {
        return Vec::new();
    }
    eliminated.sort_by_key(|(elimination, _)| Reverse(elimination.stamp.seq));
    let facts = eliminated.iter().take(MAX_ELIMINATED).map(|(elimination, hypothesis)| {
        let claim = quote(&Statement::of(state, hypothesis).cause);
        format!("{}: “{claim}”.", elimination.state_fact())
    });
    let mut sentences = Vec::new();
    let extend = |sentence: String| {
        sentences.push(sentence);
        sentences.join(" ")
    };
    facts.chain(["No hypothesis is leading.".to_owned()]).map(extend).collect()
}

/// The ways in which a drafted status states a done action, also with a verdict of an earlier time.
pub(super) fn list_outcome_quotes(state: &State) -> Vec<String> {
    let is_rebuilt = state.predates_editor();
    let earlier = state.action_facts.quoted_verdicts.iter().filter(|_| !is_rebuilt);
    let mut quotes = Vec::new();
    // A rebuilt version printed every status about an action other than the latest.
    let count = if is_rebuilt { 1 } else { usize::MAX };
    for action in list_done_actions(state).into_iter().rev().take(count) {
        let done = announce_action(action);
        let verdicts =
            list_verdict_wordings(state, action).into_iter().chain(earlier.clone().cloned());
        quotes.extend(verdicts.map(|verdict| format!("{done} {verdict}")));
        quotes.push(done);
    }
    quotes
}

/// Today's verdict on the latest action, if `text` has it as a draft does.
pub(crate) fn find_quoted_verdict(state: &State, text: &str) -> Option<String> {
    let (action, _) = find_latest_done(state)?;
    let (_, ending) = text.rsplit_once(&format!("{} ", announce_action(action)))?;
    list_verdict_wordings(state, action).into_iter().find(|verdict| ending.starts_with(verdict))
}

/// The verdict on `action` that `text` has from a draft, without its caveats and values.
pub(crate) fn find_quoted_verdict_name<'a>(
    state: &'a State,
    text: &str,
    action: &Action,
) -> Option<&'a str> {
    let (_, ending) = text.rsplit_once(&format!("{} ", announce_action(action)))?;
    let mut verdicts = state.action_facts.quoted_verdicts.iter();
    let verdict = verdicts.find(|quoted| ending.starts_with(*quoted))?.split(". ").next()?;
    verdict.trim_end_matches('.').split(" (").next()
}

/// The sentence that announces a hypothesis as the root cause.
pub fn draft_root_cause_note(state: &State, hypothesis: &Hypothesis) -> String {
    format!("{ROOT_CAUSE}: {}", cite(&Statement::of(state, hypothesis).cause, hypothesis.id.into()))
}

/// How a status starts once there are root causes.
pub(crate) fn quote_root_causes(state: &State) -> String {
    let causes = root_causes(state).into_iter();
    causes.map(|cause| draft_root_cause_note(state, cause)).collect::<Vec<_>>().join(" ")
}

/// Like [`quote_root_causes`], or else the cause that a person wrote without a hypothesis.
pub fn quote_given_cause(state: &State) -> Option<String> {
    if root_causes(state).is_empty() {
        let written = state.report_text(ReportField::RootCause)?;
        return Some(format!("{ROOT_CAUSE}: {written}"));
    }
    Some(quote_root_causes(state))
}

/// What the dialog "Mark as root cause" starts with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConclusionDraft {
    /// Markdown.
    pub text: String,
    /// The title of the report, as plain text.
    pub title: String,
}

/// Starts from the hypothesis's own sentence, which is also its conclusion once it has one. Before
/// that, a suggested draft comes first, and the steps speak for a hypothesis that nobody has worded.
pub fn draft_conclusion(state: &State, hypothesis: &Hypothesis) -> ConclusionDraft {
    let id = hypothesis.id;
    // The report's present title describes another root cause, if there is one.
    let causes = root_causes(state);
    let shares_title = causes.is_empty() || causes.iter().any(|cause| cause.id == id);
    let title = find_report_title(state).filter(|_| shares_title).or(state.title(id));
    let title = title.map(str::to_owned);
    if state.find_conclusion(id).is_some() {
        return ConclusionDraft { text: hypothesis.text.clone(), title: title.unwrap_or_default() };
    }
    let text = find_suggested_conclusion(state, hypothesis)
        .or_else(|| quote_causal_steps(state, hypothesis))
        .unwrap_or_else(|| cite_support(state, hypothesis));
    let claim = quote(&Statement::of(state, hypothesis).cause);
    ConclusionDraft { text, title: title.unwrap_or_else(|| draft_title(&claim)) }
}

/// The sentence of the hypothesis, citing the first supporting findings that the report would not show
/// as steps.
fn cite_support(state: &State, hypothesis: &Hypothesis) -> String {
    let steps = state.steps(hypothesis.id);
    let uncited: Vec<String> = backing_findings(state, hypothesis.id)
        .into_iter()
        .filter(|finding| steps.iter().all(|step| step.finding != Some(finding.id)))
        .filter(|finding| hypothesis.cites.iter().all(|cite| cite.id != finding.id.into()))
        .take(MAX_CITED_SUPPORT)
        .map(|finding| finding.id.to_string())
        .collect();
    if uncited.is_empty() {
        return hypothesis.text.clone();
    }
    format!("{} ({}).", hypothesis.text.trim_end().trim_end_matches('.'), uncited.join(", "))
}

/// `None` if the draft cites something retracted, or if the hypothesis was reworded after it.
fn find_suggested_conclusion(state: &State, hypothesis: &Hypothesis) -> Option<String> {
    let id = AnyId::from(hypothesis.id);
    let draft = hypothesis.draft_conclusion.as_ref()?;
    let mut edits = state.edits.get(&id).into_iter().flatten();
    let is_current = edits.all(|(stamp, _)| stamp.seq < draft.stamp.seq)
        && citations(&draft.text).into_iter().all(|(cited, _)| !state.is_retracted(cited));
    is_current.then(|| draft.text.clone())
}

/// The trigger, cause and effect steps of a hypothesis that is only the copy of a finding.
fn quote_causal_steps(state: &State, hypothesis: &Hypothesis) -> Option<String> {
    let sentences: Vec<String> = state
        .steps(hypothesis.id)
        .iter()
        .filter(|step| matches!(step.role, StepRole::Trigger | StepRole::Cause | StepRole::Effect))
        .filter_map(|step| StepText::of(state, step))
        .map(|StepText { text, finding, .. }| match finding {
            Some(finding) => cite(&text, finding.into()),
            None => format!("{}.", text.trim_end_matches('.')),
        })
        .collect();
    (is_copy_of_finding(state, hypothesis) && !sentences.is_empty()).then(|| sentences.join(" "))
}

/// Empty if the claim would have to be cut within a clause. The incident's title then heads the report.
fn draft_title(claim: &str) -> String {
    let whole = headline(claim, usize::MAX);
    let title = lead(&whole, MAX_TITLE_CHARS).trim_end_matches('.');
    if title.chars().count() <= 2 * MAX_TITLE_CHARS { title.to_owned() } else { String::new() }
}

fn offer(
    draft: Option<Draft>,
    written: Option<&AuthoredText>,
    warning: Option<&str>,
) -> Option<String> {
    let draft = draft?;
    let Some(written) = written else { return Some(draft.text) };
    let is_due = warning.is_some() || written.stamp.seq < draft.seq;
    if is_due && written.text != draft.text { Some(draft.text) } else { None }
}

/// Each finding about the incident's impact, as Markdown that cites it.
pub fn quote_impact_findings(state: &State) -> impl Iterator<Item = String> {
    state
        .list_impact_findings()
        .map(|finding| cite(skip_cited_lines(&finding.text), finding.id.into()))
}

/// The first finding about the incident's impact, or else the first observed impact step, which holds
/// whichever hypothesis is right.
pub fn draft_impact_statement(state: &State) -> Option<String> {
    let others = state.hypotheses.values().map(AsRef::as_ref);
    let others = others.filter(|other: &&Hypothesis| !state.is_retracted(other.id));
    let hypotheses = explanations(state).into_iter().chain(others);
    let is_sound =
        |id: AnyId| !state.is_retracted(id) && find_retraction_warning(state, id).is_none();
    let written = hypotheses.flat_map(|hypothesis| state.steps(hypothesis.id));
    let step = state.list_impact_steps().chain(written).find(|step| {
        step.role == StepRole::Impact
            && !step.is_inferred
            && step.finding.is_none_or(|id| is_sound(id.into()))
            && citations(&step.text).into_iter().all(|(id, _)| is_sound(id))
    })?;
    let Some(finding) = step.finding.and_then(|id| state.findings.get(&id)) else {
        return Some(step.text);
    };
    let text = if step.text.is_empty() { skip_cited_lines(&finding.text) } else { &step.text };
    let mut sentences = vec![cite(text, finding.id.into())];
    sentences.extend(describe_disputes(state, finding.id.into()));
    Some(sentences.join(" "))
}

/// The root causes and the outcome of the latest action. `None` without a cause or a verdict.
fn draft_status(state: &State) -> Option<Draft> {
    let causes = root_causes(state);
    let describe = |cause: &&Hypothesis| {
        let marked = cause.cause.as_ref().map(|(stamp, _)| stamp);
        Draft {
            text: describe_explanation(state, cause).join(" "),
            seq: state.find_conclusion(cause.id).or(marked).unwrap_or(&cause.noted).seq,
        }
    };
    let latest = find_latest_done(state).filter(|(action, _)| {
        !causes.is_empty() || judge_action(state, action).status != ActionStatus::NotMeasured
    });
    let outcome = latest.map(|(action, done)| {
        let [verdict, _] = list_verdict_wordings(state, action);
        let text = format!("{} {verdict}", announce_action(action));
        Draft { text, seq: find_outcome_seq(action, done) }
    });
    causes.iter().map(describe).chain(outcome).reduce(Draft::join)
}

/// Whole sentences. Only a root cause is drafted, but a stored status can quote a leading hypothesis.
fn describe_explanation(state: &State, hypothesis: &Hypothesis) -> Vec<String> {
    let id = AnyId::from(hypothesis.id);
    let cause = Statement::of(state, hypothesis).cause;
    let label = if hypothesis.cause.is_some() { ROOT_CAUSE } else { "Leading hypothesis" };
    let mut sentences = vec![format!("{label}: {}", cite(&cause, id))];
    sentences.extend(
        find_retraction_warning(state, id).map(|warning| format!("{}.", warning.describe())),
    );
    sentences.extend(describe_disputes(state, id));
    sentences
}

/// Each sentence cites its dispute, so that an accepted draft is out of date once that is settled.
fn describe_disputes(state: &State, item: AnyId) -> impl Iterator<Item = String> {
    list_disputes_of(state, item).map(|dispute| {
        format!("A finding is disputed ({}, {}).", dispute.finding, dispute.contradiction.id)
    })
}

/// The verdict with the measured values, and without them.
fn list_verdict_wordings(state: &State, action: &Action) -> [String; 2] {
    let name = format!("{}.", describe_verdict(state, action));
    let values = describe_values(state, action).map(|values| format!(" {values}"));
    [format!("{name}{}", values.unwrap_or_default()), name]
}

/// The sentence with the values before and after a measured action.
pub fn describe_values(state: &State, action: &Action) -> Option<String> {
    Some(judge_action(state, action).explain()?.without_rules().to_markup())
}

/// The action's status, with the time of an early reading instead of its length. No evidence
/// contains that length, so the number check would flag it.
fn describe_verdict(state: &State, action: &Action) -> String {
    let verdict = judge_action(state, action);
    let status = verdict.name_with_caveats();
    match verdict.assessment {
        Some(found) => {
            let dated =
                format!("early reading, as of {}", found.window_after.end.clock_on(state.at));
            status.replace(&found.describe_extent(), &dated)
        }
        None => status,
    }
}

fn find_latest_done(state: &State) -> Option<(&Action, &Done)> {
    let active = state.actions.values().filter(|action| !state.is_retracted(action.id));
    let done = active.filter_map(|action| Some((action.as_ref(), action.done.as_ref()?)));
    done.max_by_key(|(_, done)| done.at)
}

/// The last event that said what became of an action.
fn find_outcome_seq(action: &Action, done: &Done) -> u64 {
    let measured = action.measured.as_ref().map_or(done.recorded.seq, |(stamp, ..)| stamp.seq);
    action.outcome.as_ref().map_or(measured, |outcome| outcome.stamp.seq.max(measured))
}

fn announce_action(action: &Action) -> String {
    format!("Done: {}", cite(&action.text, action.id.into()))
}

/// The whole text on one line, without its full stop and a closing citation.
fn quote(text: &str) -> String {
    let (words, _) = split_closing_citation(text);
    let line = words.split_whitespace().collect::<Vec<_>>().join(" ");
    line.strip_suffix('.').unwrap_or(&line).to_owned()
}

/// A closing citation shares its parentheses with `id`, as in `Roll back (H-1, A-1).`
pub(super) fn cite(text: &str, id: AnyId) -> String {
    match split_closing_citation(text) {
        (_, Some(cited)) if cited.parse::<AnyId>().ok() != Some(id) => {
            format!("{} ({cited}, {id}).", quote(text))
        }
        _ => format!("{} ({id}).", quote(text)),
    }
}

fn split_closing_citation(text: &str) -> (&str, Option<&str>) {
    let unclosed = text.trim_end().trim_end_matches('.').strip_suffix(')');
    if let Some((words, aside)) = unclosed.and_then(|unclosed| unclosed.rsplit_once(" ("))
        && !aside.contains(' ')
        && aside.split(':').next().is_some_and(|id| id.parse::<AnyId>().is_ok())
    {
        return (words, Some(aside));
    }
    (text, None)
}
