//! The brief for the next coordinator, and for anybody who joins late.
//!
//! The brief starts with the `present` state and the `news` of the last shift. The rest is for
//! looking things up.

mod news;
mod present;

use super::format::{DEPENDENCY_FLAG, cite, describe_retraction, format_time, stream_name};
use super::references::add_cautions;
use super::sections::{prose, section, table, truncate};
use super::{Block, Document, Section, figures, findings, summary};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, EvidenceId, FindingId};
use ledger::model::actor::Names;
use ledger::model::event::{Occurred, Precision};
use ledger::model::state::{Incident, State};
use ledger::rules::action_status::judge_action;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::steps::rows::{StepRow, explanation_with_steps, list_steps};
use ledger::rules::{
    explanations, find_newest_run, supporting_findings, supporting_results, symptom_results,
};
use ledger::text::{citations, escape_markdown, single_line};
use news::News;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use views::action_summary::action_summaries;
use views::context::{claim_text, find_name};
use views::hypothesis_board::{HypothesisStatus, hypothesis_summaries, short_title};
use views::hypothesis_standing::list_waiting_questions;
use views::item_title::item_title;
use views::timeline_items::format_occurred;
use views::timeline_list::timeline_strip;
use views::wording::describe_question;

const MAX_FINDINGS: usize = 5;
const MAX_RETRACTIONS: usize = 3;
/// With the title and the facts, the first part then has 300 words, which take two minutes to read.
const MAX_FIRST_PART_WORDS: usize = 270;

/// The brief as of the last event. Returns `None` before the incident is opened.
pub fn brief_with_names(state: &State, names: &Names) -> Option<Document> {
    brief_as_of(state, names, state.at)
}

/// The brief for somebody who reads it at `now`. Returns `None` before the incident is opened.
pub fn brief_as_of(state: &State, names: &Names, now: Micros) -> Option<Document> {
    let now = now.max(state.at);
    let incident = state.incident.as_ref()?;
    let mut facts = summary::list_facts(state, incident);
    facts.extend(
        find_name(names, &incident.coordinator).map(|name| ("Coordinator".to_owned(), name)),
    );
    facts.extend(state.update_due.map(|due| ("Next update".to_owned(), format_time(due))));
    facts.push(("As of".to_owned(), format_time(now)));
    let mut sections = build_first_part(state, names, now);
    sections.extend([
        section("description", "Description", describe_incident(state, incident)),
        section("live", "Hypotheses", list_hypotheses(state, names)),
        section("findings", "Key findings", list_key_findings(state)),
        section("charts", "Charts", list_key_charts(state)),
        section("timeline", "Timeline", list_key_entries(state)),
        section("questions", "Open questions", list_open_questions(state, names)),
        section("decisions", "Actions", list_actions(state, names)),
        section("contradictions", "Open contradictions", list_contradictions(state)),
        section("fell", "Recent retractions", list_retractions(state)),
        section("marked", "Items that depend on retracted claims", list_flagged(state)),
        section("pass", "Latest pass", summarize_last_pass(state)),
        section("streams", "Streams", list_streams(state, names)),
    ]);
    Some(add_cautions(Document::new(state, incident.title.clone(), facts, sections), state, names))
}

/// The present state is never cut, so the news get the words that it leaves.
fn build_first_part(state: &State, names: &Names, now: Micros) -> Vec<Section> {
    let present = present::list_sections(state, names, now);
    let mut news = News::collect(state, names, now);
    loop {
        let mut sections = present.clone();
        sections.push(news.to_section());
        let part = Document::new(state, String::new(), Vec::new(), sections.clone());
        if count_words(&add_cautions(part, state, names)) <= MAX_FIRST_PART_WORDS || !news.shorten()
        {
            return sections;
        }
    }
}

fn count_words(document: &Document) -> usize {
    let texts = document
        .sections
        .iter()
        .flat_map(|section| section.texts().map(|text| &text.0).chain([&section.heading]));
    texts.flat_map(|text| text.split_whitespace()).count()
}

/// A person's name as Markdown. It is empty if the name is unknown.
fn name_person(names: &Names, actor: &ActorId) -> String {
    escape_markdown(&find_name(names, actor).unwrap_or_default())
}

/// Such as `Status by Ada`, as plain text.
fn add_author(title: &str, names: &Names, author: &ActorId) -> String {
    find_name(names, author).map_or_else(|| title.to_owned(), |name| format!("{title} by {name}"))
}

fn describe_incident(state: &State, incident: &Incident) -> Vec<Block> {
    let description = (!incident.description.is_empty()).then(|| prose(&incident.description));
    let call = state.call_link().map(|link| prose(format!("Call: {}", escape_markdown(link))));
    description.into_iter().chain(call).collect()
}

fn summarize_last_pass(state: &State) -> Vec<Block> {
    let Some((pass, ended)) =
        state.passes.iter().rev().find_map(|pass| Some((pass, pass.ended.as_ref()?)))
    else {
        let current = state.passes.last().map(|pass| {
            prose(format!(
                "Pass {}: {} (since {})",
                pass.number,
                escape_markdown(&pass.title),
                format_time(pass.started.at)
            ))
        });
        return current.into_iter().collect::<Vec<_>>();
    };
    let heading =
        format!("Pass {}: {} (ended {})", pass.number, pass.title, format_time(ended.stamp.at));
    let parts = [("Believed", &ended.believed), ("Retracted", &ended.fell), ("Next", &ended.next)];
    let written = parts.into_iter().filter(|(_, text)| !text.is_empty());
    [Block::Heading(heading)]
        .into_iter()
        .chain(written.map(|(label, text)| prose(format!("**{label}**\n{text}"))))
        .collect()
}

/// A retracted hypothesis is among the retractions.
fn list_hypotheses(state: &State, names: &Names) -> Vec<Block> {
    let mut summaries = hypothesis_summaries(state);
    summaries.retain(|summary| summary.status != HypothesisStatus::Retracted);
    let rows = summaries.into_iter().filter_map(|summary| {
        let hypothesis = state.hypotheses.get(&summary.id)?;
        let tests = (summary.tests > 0).then(|| format!("{} of {}", summary.passed, summary.tests));
        Some([
            summary.id.to_string(),
            format!("**{}**", summary.label(state)),
            single_line(&hypothesis.text),
            name_person(names, &hypothesis.noted.by),
            tests.unwrap_or_default(),
        ])
    });
    let columns = ["ID", "Status", "Hypothesis", "Added by", "Tests passed"];
    let mut blocks = table(columns, rows.collect());
    blocks.extend(list_written_steps(state));
    blocks
}

/// A table for each explanation that has written steps.
fn list_written_steps(state: &State) -> Vec<Block> {
    let causes = explanations(state);
    let mut blocks = Vec::new();
    for cause in causes.iter().filter(|cause| !state.steps(cause.id).is_empty()) {
        blocks.push(Block::Heading(match causes.len() {
            1 => "How it happened".to_owned(),
            _ => format!("How it happened: {}", short_title(state, cause.id.into(), &cause.text)),
        }));
        let mut steps = list_steps(state, cause);
        steps.retain(|step| !step.is_retracted);
        let rows = steps.iter().zip(1..).map(|(step, number): (_, usize)| {
            let time = step.occurred.map(|occurred| occurred.short()).unwrap_or_default();
            [format!("**{number}\\. {}**", step.label), time, describe_step(step)]
        });
        blocks.extend(table(["Step", "Time", "What happened"], rows.collect()));
    }
    blocks
}

fn describe_step(step: &StepRow) -> String {
    let remark = match (step.is_flagged, step.evidence.is_empty()) {
        (true, _) => DEPENDENCY_FLAG,
        _ if step.is_inferred => "*Inferred.*",
        (false, true) => "*No evidence yet.*",
        (false, false) => "",
    };
    let source = step.finding.map(AnyId::from);
    let source = source.or(step.evidence.first().map(|(id, _)| (*id).into()));
    let inline = citations(&step.text.0);
    let source = source.filter(|id| inline.iter().all(|(cited, _)| cited != id));
    format!("{}{} {remark}", single_line(&step.text.0), cite(source)).trim_end().to_owned()
}

/// What supports the explanation, then the most severe and most cited of the other findings.
fn list_key_findings(state: &State) -> Vec<Block> {
    let support = explanations(state).into_iter().flat_map(|best| supporting_findings(state, best));
    let support: Vec<FindingId> = support.map(|finding| finding.id).collect();
    let mut key: Vec<_> = findings::active_findings(state).collect();
    key.sort_by_key(|finding| {
        let citing = state.cited_by.get(&finding.id.into()).map_or(0, BTreeSet::len);
        let severity = finding.severity.unwrap_or(u8::MAX);
        (!support.contains(&finding.id), severity, Reverse((citing, finding.id)))
    });
    let (omitted, impact) = (truncate(&mut key, MAX_FINDINGS), RetractionImpact::of(state));
    let rows = key.into_iter().map(|finding| findings::build_row(state, &impact, finding));
    table(["ID", "Finding", "Recorded"], rows.collect()).into_iter().chain(omitted).collect()
}

/// A pinned chart or else the symptom, and then the support for the explanation. Written steps take
/// the place of that, so that the brief stays short.
fn list_key_charts(state: &State) -> Vec<Block> {
    let plot_newest = |ids: Vec<EvidenceId>| {
        ids.into_iter().find_map(|id| figures::first_chart(state, vec![find_newest_run(state, id)]))
    };
    let lead = figures::first_chart(state, figures::list_pinned(state))
        .or_else(|| plot_newest(symptom_results(state)));
    let support = plot_newest(supporting_results(state))
        .filter(|_| lead.is_none() || explanation_with_steps(state).is_none());
    let mut charts: Vec<Block> = lead.into_iter().chain(support).collect();
    charts.dedup();
    charts
}

/// The entries of the overview's timeline, and every action that was done.
fn list_key_entries(state: &State) -> Vec<Block> {
    let mut entries = timeline_strip(state);
    entries.retain(|entry| !matches!(entry.id, Some(AnyId::ActionId(_))));
    let actions = state.actions.values().filter_map(|action| {
        let id = AnyId::from(action.id);
        let occurred = Occurred::point(action.done.as_ref()?.at, Precision::Minute);
        Some((occurred, escape_markdown(&short_title(state, id, &action.text)) + &cite([id])))
    });
    let others = entries
        .iter()
        .map(|entry| (entry.occurred, escape_markdown(&entry.label) + &cite(entry.id)));
    let mut events: Vec<_> = others.chain(actions).collect();
    events.sort_by_key(|(occurred, _)| occurred.at);
    let rows = events.into_iter().map(|(occurred, text)| [format_occurred(state, occurred), text]);
    table(["Time", "Event"], rows.collect())
}

fn list_open_questions(state: &State, names: &Names) -> Vec<Block> {
    let rows = list_waiting_questions(state).map(|question| {
        let status = if question.taken.is_some() { "In progress" } else { "Not answered yet" };
        let asked = add_author(&format_time(question.asked.at), names, &question.asked.by);
        [
            question.id.to_string(),
            format!("{}{}", describe_question(question), cite(question.refutes)),
            escape_markdown(&stream_name(state, &question.stream)),
            escape_markdown(&asked),
            status.to_owned(),
        ]
    });
    table(["ID", "Question", "Stream", "Asked", "Status"], rows.collect())
}

fn list_actions(state: &State, names: &Names) -> Vec<Block> {
    let rows = action_summaries(state, names).into_iter().filter_map(|summary| {
        let action = state.actions.get(&summary.id)?;
        let remark = match (&action.done, &action.decided) {
            (Some(done), _) if action.confirmed.is_none() && !done.by.is_empty() => {
                "; not confirmed".to_owned()
            }
            (None, Some((_, false, why))) => format!(": {}", single_line(why)),
            _ => String::new(),
        };
        let who = match &action.done {
            Some(done) if done.by.is_empty() => name_person(names, &done.recorded.by),
            Some(done) => escape_markdown(&done.by),
            None => (state.assignee(action.id))
                .map(|assignment| name_person(names, &assignment.person))
                .unwrap_or_default(),
        };
        let done = action.done.as_ref().map_or("Not done".to_owned(), |done| format_time(done.at));
        Some([
            action.id.to_string(),
            single_line(&action.text),
            who,
            done,
            escape_markdown(&judge_action(state, action).describe()) + &remark,
        ])
    });
    table(["ID", "Action", "Who", "Done", "Status"], rows.collect())
}

fn list_contradictions(state: &State) -> Vec<Block> {
    let rows = state.list_open_contradictions().map(|open| {
        [open.id.to_string(), format!("{}{}", single_line(&open.text), cite(&open.sides))]
    });
    table(["ID", "Contradiction"], rows.collect())
}

fn list_retractions(state: &State) -> Vec<Block> {
    let mut recent: Vec<_> = state.retractions.values().rev().collect();
    let omitted = truncate(&mut recent, MAX_RETRACTIONS);
    let rows = recent.into_iter().map(|retraction| {
        let (claim, _) = claim_text(state, retraction.claim).unwrap_or_default();
        [
            retraction.id.to_string(),
            describe_retraction(&claim, retraction),
            format_time(retraction.stamp.at),
        ]
    });
    table(["ID", "Claim", "Time"], rows.collect()).into_iter().chain(omitted).collect()
}

fn list_flagged(state: &State) -> Vec<Block> {
    let impact = RetractionImpact::of(state);
    let rows = impact
        .affected()
        .filter_map(|id| Some([id.to_string(), escape_markdown(&item_title(state, id)?)]));
    table(["ID", "Not yet reaffirmed or revised"], rows.collect())
}

fn list_streams(state: &State, names: &Names) -> Vec<Block> {
    let rows = state.streams.iter().map(|stream| {
        let owner = match &stream.owner {
            Some(owner) => find_name(names, owner).unwrap_or_else(|| "Assigned".to_owned()),
            None => "Unassigned".to_owned(),
        };
        [stream.name.as_str(), stream.source.as_deref().unwrap_or_default(), owner.as_str()]
            .map(escape_markdown)
    });
    table(["Stream", "Source", "Owner"], rows.collect())
}
