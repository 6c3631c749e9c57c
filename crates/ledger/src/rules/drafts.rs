//! Drafts of the summary from the record. Nothing is stored until a person accepts one.
//!
//! A draft quotes causes, actions and tests whole, and adds only labels and citations, as in
//! `Root cause: Release 4.2 leaks connections, so checkouts wait (H-1).` It is offered for a field
//! that is empty, [stale](crate::rules::stale), or older than what the draft reports.

use crate::id::AnyId;
use crate::model::command::ReportField;
use crate::model::event::Cite;
use crate::model::state::{Action, AuthoredText, Done, Hypothesis, Question, State};
use crate::rules::action_status::{ActionStatus, judge_action, pending_actions};
use crate::rules::retraction_impact::RetractionImpact;
use crate::rules::stale::{
    Invalidation, Purpose, StaleSummary, check_action, check_live_summary, find_elimination,
    list_invalidations,
};
use crate::rules::steps::StepRole;
use crate::rules::titles::{Statement, StepText, find_report_title, is_copy_of_finding};
use crate::rules::{backing_findings, explanations, is_candidate, list_disputes_of, root_causes};
use crate::text::{citations, headline, lead, skip_cited_lines};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// How many eliminated hypotheses a drafted status names, latest first. The Hypotheses page has the
/// others.
const MAX_ELIMINATED: usize = 2;
/// About two lines of the report's heading.
const MAX_TITLE_CHARS: usize = 90;
/// More citations than these would crowd the one sentence of a conclusion.
const MAX_CITED_SUPPORT: usize = 3;
const ROOT_CAUSE: &str = "Root cause";
const NO_EXPLANATION: &str = "No hypothesis is leading.";

/// Markdown for each field that is empty, stale, or older than what its draft reports.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drafts {
    pub impact: Option<String>,
    pub status: Option<String>,
    pub next_step: Option<String>,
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
    /// A draft that is offered only for an empty or stale field.
    fn filler(text: impl Into<String>) -> Self {
        Self { text: text.into(), seq: 0 }
    }

    fn join(self, next: Self) -> Self {
        Self { text: format!("{} {}", self.text, next.text), seq: self.seq.max(next.seq) }
    }
}

pub fn draft_summary(state: &State) -> Drafts {
    let stale = check_live_summary(state);
    if state.past_onset().is_some() {
        return Drafts { stale, ..Drafts::default() };
    }
    let retractions = RetractionImpact::of(state);
    let written_impact = state.impact.last().map(AsRef::as_ref);
    let written_status = state.stand.last().map(AsRef::as_ref);
    let written_next_step = state.next_step();
    let impact = Some(draft_final_impact(state))
        .filter(|text| !text.is_empty())
        .map(Draft::filler)
        .or_else(|| written_impact.map(|_| Draft::filler("The impact is being reassessed.")));
    let status = draft_status(state, &retractions, written_status)
        .or_else(|| written_status.map(|_| Draft::filler(NO_EXPLANATION)));
    let next_step = draft_next_step(state)
        .or_else(|| written_next_step.map(|written| draft_follow_on(state, written)));
    Drafts {
        impact: offer(impact, written_impact, stale.impact.as_deref()),
        status: offer(status, written_status, stale.status.as_deref()),
        next_step: offer(next_step, written_next_step, stale.next_step.as_deref()),
        stale,
    }
}

/// The impact according to the findings, whether or not somebody has written a statement.
pub fn draft_impact_statement(state: &State) -> Option<String> {
    Some(draft_impact(state, &RetractionImpact::of(state))?.text)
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

/// The root causes and the latest action, once the incident has a root cause.
pub fn draft_resolution(state: &State) -> Option<String> {
    if root_causes(state).is_empty() {
        return None;
    }
    Some(draft_status(state, &RetractionImpact::of(state), None)?.text)
}

/// Whether `text` is today's draft of the status, or its first sentences, without any edit. Then it
/// only quotes the explanation and the latest action, perhaps with the verdict of its own time.
pub fn is_unedited_draft(state: &State, text: &str) -> bool {
    let Some(draft) = draft_status(state, &RetractionImpact::of(state), None) else { return false };
    let rest = draft.text.strip_prefix(remove_quoted_verdict(state, text));
    rest.is_some_and(|rest| rest.is_empty() || (text.ends_with('.') && rest.starts_with(' ')))
}

/// The sentence with today's verdict on the latest action, if `text` ends with it as a draft does.
pub(crate) fn find_quoted_verdict(state: &State, text: &str) -> Option<String> {
    let (action, _) = find_latest_done(state)?;
    let (_, ending) = text.rsplit_once(&format!("Done: {} ", quote_action(action)))?;
    (ending.strip_suffix('.')? == describe_verdict(state, action)).then(|| ending.to_owned())
}

/// The verdict on `action` that `text` has from a draft, without its caveats.
pub(crate) fn find_quoted_verdict_name<'a>(
    state: &'a State,
    text: &str,
    action: &Action,
) -> Option<&'a str> {
    let (_, ending) = text.rsplit_once(&format!("Done: {} ", quote_action(action)))?;
    let mut verdicts = state.action_facts.quoted_verdicts.iter();
    verdicts.find(|quoted| ending.starts_with(*quoted))?.trim_end_matches('.').split(" (").next()
}

/// The next step after an action that has no verdict yet.
pub(crate) fn ask_whether_helped(action: &Action) -> String {
    format!("Check whether “{}” helped ({}).", quote(&action.text), action.id)
}

fn remove_quoted_verdict<'a>(state: &State, text: &'a str) -> &'a str {
    let verdicts = state.action_facts.quoted_verdicts.iter();
    let mut starts = verdicts.filter_map(|verdict| text.strip_suffix(&format!(" {verdict}")));
    starts.find(|start| start.ends_with(").") && !state.predates_editor()).unwrap_or(text)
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
fn draft_impact(state: &State, retractions: &RetractionImpact) -> Option<Draft> {
    let others = state.hypotheses.values().map(AsRef::as_ref);
    let others = others.filter(|other: &&Hypothesis| !state.is_retracted(other.id));
    let hypotheses = explanations(state).into_iter().chain(others);
    let is_sound = |id: AnyId| !state.is_retracted(id) && retractions.for_item(id).is_none();
    let written = hypotheses.flat_map(|hypothesis| state.steps(hypothesis.id));
    let step = state.list_impact_steps().chain(written).find(|step| {
        step.role == StepRole::Impact
            && !step.is_inferred
            && step.finding.is_none_or(|id| is_sound(id.into()))
            && citations(&step.text).into_iter().all(|(id, _)| is_sound(id))
    })?;
    let Some(finding) = step.finding.and_then(|id| state.findings.get(&id)) else {
        return Some(Draft::filler(step.text));
    };
    let text = if step.text.is_empty() { skip_cited_lines(&finding.text) } else { &step.text };
    let disputes = describe_disputes(state, finding.id.into()).map(Draft::filler);
    Some(disputes.fold(Draft::filler(cite(text, finding.id.into())), Draft::join))
}

/// The explanation, what was ruled out, and the outcome of the latest action.
fn draft_status(
    state: &State,
    retractions: &RetractionImpact,
    written: Option<&AuthoredText>,
) -> Option<Draft> {
    let best = explanations(state);
    let mut parts: Vec<Draft> =
        best.iter().map(|best| describe_explanation(state, retractions, best)).collect();
    // Once there is an explanation, name only the eliminated hypotheses that the written status
    // relied on.
    let mut eliminated = if best.is_empty() {
        let all = state.list_hypotheses().filter(|found| !state.is_retracted(found.id));
        all.filter_map(|hypothesis| find_elimination(state, hypothesis)).collect()
    } else {
        written
            .map(|written| list_invalidations(state, written, Purpose::Report))
            .unwrap_or_default()
    };
    eliminated.sort_by_key(|invalidation| Reverse(invalidation.stamp.seq));
    let described =
        eliminated.iter().filter_map(|invalidation| describe_elimination(state, invalidation));
    parts.extend(described.take(MAX_ELIMINATED));
    if best.is_empty() && !parts.is_empty() {
        parts.push(Draft::filler(NO_EXPLANATION));
    }
    parts.extend(find_latest_done(state).map(|(action, done)| Draft {
        text: format!("Done: {} {}.", quote_action(action), describe_verdict(state, action)),
        seq: find_outcome_seq(action, done),
    }));
    parts.into_iter().reduce(Draft::join)
}

fn describe_explanation(
    state: &State,
    retractions: &RetractionImpact,
    hypothesis: &Hypothesis,
) -> Draft {
    let id = AnyId::from(hypothesis.id);
    let cause = Statement::of(state, hypothesis).cause;
    let label = if hypothesis.cause.is_some() { ROOT_CAUSE } else { "Leading hypothesis" };
    let mut sentences = vec![format!("{label}: {}", cite(&cause, id))];
    let marked = hypothesis.cause.as_ref().map(|(stamp, _)| stamp);
    let mut seq = state.find_conclusion(hypothesis.id).or(marked).unwrap_or(&hypothesis.noted).seq;
    // Offer a new draft if the accepted one names another hypothesis, or if the steps have renamed
    // this hypothesis.
    if let Some(status) = state.stand.last().filter(|status| status.text.starts_with(label)) {
        let named = status.cites.iter().find(|cite| matches!(cite.id, AnyId::HypothesisId(_)));
        if named.is_some() && status.cites.iter().all(|cite| cite.id != id) {
            seq = state.seq;
        } else if let Some(edit) = &hypothesis.steps
            && is_copy_of_finding(state, hypothesis)
        {
            seq = seq.max(edit.stamp.seq);
        }
    }
    sentences.extend(retractions.for_item(id).map(|warning| format!("{}.", warning.describe())));
    sentences.extend(describe_disputes(state, id));
    Draft { text: sentences.join(" "), seq }
}

/// Each sentence cites its dispute, so that an accepted draft is out of date once that is settled.
fn describe_disputes(state: &State, item: AnyId) -> impl Iterator<Item = String> {
    list_disputes_of(state, item).map(|dispute| {
        format!("A finding is disputed ({}, {}).", dispute.finding, dispute.contradiction.id)
    })
}

/// `None` unless the lapse is that of a hypothesis which is no longer a candidate.
fn describe_elimination(state: &State, invalidation: &Invalidation<'_>) -> Option<Draft> {
    let AnyId::HypothesisId(id) = invalidation.item else { return None };
    let hypothesis = state.hypotheses.get(&id).filter(|found| !is_candidate(state, found))?;
    let claim = quote(&Statement::of(state, hypothesis).cause);
    Some(Draft {
        text: format!("{}: “{claim}”.", invalidation.state_fact()),
        seq: invalidation.stamp.seq,
    })
}

/// The oldest pending action, or else an open test of the explanation.
fn draft_next_step(state: &State) -> Option<Draft> {
    if let Some(action) = pending_actions(state).next() {
        let verb = if action.decided.is_some() { "" } else { "Decide: " };
        let mut sentences = vec![format!("{verb}{}", quote_action(action))];
        sentences.extend(check_action(state, action));
        return Some(Draft { text: sentences.join(" "), seq: action.proposed.seq });
    }
    draft_test(state, &explanations(state))
}

fn draft_test(state: &State, hypotheses: &[&Hypothesis]) -> Option<Draft> {
    let tests = hypotheses.iter().flat_map(|hypothesis| &hypothesis.refuters);
    let mut questions = tests.filter_map(|test| state.questions.get(&test.question));
    let test: &Question = questions.find(|question| state.is_open(question))?;
    // A test is worded as an observation, which would read as bad news on its own.
    let test = cite(&test.text, test.id.into());
    Some(Draft::filler(format!("Check: this test could rule out the hypothesis: {test}")))
}

/// What replaces a written next step when no action is pending and the explanation has no open test.
fn draft_follow_on(state: &State, written: &AuthoredText) -> Draft {
    if let Some((action, done)) = find_latest_done(state) {
        let is_about_action = written.cites.iter().any(|cite| cite.id == action.id.into());
        let verdict = judge_action(state, action);
        let text = match verdict.status {
            ActionStatus::Improved if verdict.is_better_but_failing() => {
                format!("Check whether “{}” is enough ({}).", quote(&action.text), action.id)
            }
            ActionStatus::Improved => "Confirm the recovery, then resolve the incident.".to_owned(),
            ActionStatus::NotMeasured | ActionStatus::Inconclusive => ask_whether_helped(action),
            _ => "Propose another action.".to_owned(),
        };
        if is_about_action {
            // Only an outcome makes a text that was written after the action obsolete.
            return Draft { text, seq: find_outcome_seq(action, done) };
        }
        // After a recovery, a new root cause needs no further action.
        if verdict.status == ActionStatus::Improved && done.recorded.seq > written.stamp.seq {
            return Draft::filler(text);
        }
    }
    if let Some(best) = explanations(state).first() {
        let cause = quote(&Statement::of(state, best).cause);
        return Draft::filler(format!("Propose an action that addresses “{cause}” ({}).", best.id));
    }
    let all = state.hypotheses.values().map(AsRef::as_ref);
    let candidates: Vec<&Hypothesis> = all.filter(|found| is_candidate(state, found)).collect();
    draft_test(state, &candidates).unwrap_or_else(|| Draft::filler("Look for another explanation."))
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

/// The passages that a draft with these citations quotes from the record.
pub fn list_quotes(state: &State, cites: &[Cite]) -> Vec<String> {
    let mut texts = Vec::new();
    for cite in cites {
        match cite.id {
            AnyId::FindingId(id) => {
                let finding = state.findings.get(&id);
                texts.extend(finding.map(|found| skip_cited_lines(&found.text).to_owned()));
            }
            AnyId::HypothesisId(id) => {
                let Some(hypothesis) = state.hypotheses.get(&id) else { continue };
                texts.push(Statement::of(state, hypothesis).cause);
                texts.push(hypothesis.text.clone());
                texts.extend(state.steps(id).into_iter().map(|step| step.text));
            }
            AnyId::ActionId(id) => {
                texts.extend(state.actions.get(&id).map(|action| action.text.clone()));
            }
            _ => {}
        }
    }
    texts.iter().map(|text| quote(text)).filter(|quoted| !quoted.is_empty()).collect()
}

fn quote_action(action: &Action) -> String {
    cite(&action.text, action.id.into())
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
