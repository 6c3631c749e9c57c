//! Page one: the impact, why it happened, and what fixed it, as labelled rows.
//!
//! What a person wrote for a row wins. Otherwise the row quotes the record, and an empty one is left
//! out. Only the root cause is always there, if only to say that it is unknown.

mod actions;
mod causes;

pub(super) use actions::{list_attempt_details, tag_action};
pub(super) use causes::{describe_late_trigger, is_still_open, state_hypothesis};

use super::format::{SEVERITY, STATUS, cite, format_severity};
use super::sections::{heading, prose, prose_blocks};
use super::timeline::TimeFormat;
use super::wording::to_sentence;
use super::{KEY_FIGURES, LEAD_CHART, closing, figures, references, timeline};
use crate::model::{Content, KeyFigure, Placement, ReportSection, Statement, SummaryRow};
use evidence::time::Micros;
use ledger::model::actor::Names;
use ledger::model::authoring::SectionKey;
use ledger::model::event::{IncidentState, Milestone, Occurred, Part, Precision, Profile};
use ledger::model::state::{AuthoredText, Finding, Incident, State};
use ledger::rules::drafts::{quote_given_cause, quote_impact_findings};
use ledger::rules::impact::{END_LABEL, has_held};
use ledger::rules::stale::check_summary;
use ledger::rules::steps::StepRole;
use ledger::rules::summary::remove_repeated_rows;
use ledger::rules::{
    Impact, ImpactTime, find_past_end, find_relapse, list_fixes, list_impact_periods,
    milestone_times, root_cause, state_since,
};
use ledger::text::{Prose, escape_markdown};
use std::collections::BTreeSet;
use views::wording::status_label;

/// This many key figures fit in one line of the page.
const MAX_KEY_FIGURES: usize = 4;
/// The anchor of the row that has the latest status update.
const STATUS_ROW: &str = "status";
/// The anchor of the row that has the incident's description.
const DESCRIPTION_ROW: &str = "first-report";

pub(super) fn build_page_one(
    state: &State,
    names: &Names,
    incident: &Incident,
    profile: Profile,
) -> Vec<ReportSection> {
    let section = |anchor: &str, heading: &str, content: Vec<Content>| {
        ReportSection::new(anchor, heading, Placement::PageOne, content)
    };
    let key_chart = figures::choose_key_chart(state)
        .map(|request| Content::Proof(references::place_proof(state, names, profile, request)));
    let mut follow_ups = prose_blocks(state.parts.get(&Part::FollowUps));
    follow_ups.extend(closing::list_follow_ups(state));
    let follow_ups = follow_ups.into_iter().map(Content::Block).collect();
    vec![
        section(Part::Summary.anchor(), "", summarize(state, incident, profile)),
        section(KEY_FIGURES, "", list_key_figures(state)),
        section(LEAD_CHART, "", key_chart.into_iter().collect::<Vec<_>>()),
        section(Part::FollowUps.anchor(), heading(Part::FollowUps), follow_ups),
    ]
}

/// Severity, status and the times of the impact, for the handover brief.
pub(super) fn list_facts(state: &State, incident: &Incident) -> Vec<(String, String)> {
    let describe = |label: &str, time: ImpactTime| {
        let basis = time.basis.explain().map(|text| format!(" ({text})")).unwrap_or_default();
        (label.to_owned(), time.occurred.full() + &basis)
    };
    let Impact { start, end, .. } = Impact::of(state);
    let opened = Occurred::point(incident.opened.at, Precision::Minute);
    let mut facts = vec![
        (SEVERITY.to_owned(), format_severity(incident.severity)),
        (STATUS.to_owned(), status_label(incident).to_owned()),
        start.map_or(("Opened".to_owned(), opened.full()), |start| describe("Impact began", start)),
    ];
    facts.extend(end.map(|end| describe(END_LABEL, end)));
    facts
}

/// With the day, unless that is the report's date.
pub(super) fn format_minute(state: &State, at: Micros) -> String {
    let occurred = Occurred::point(at, Precision::Minute);
    TimeFormat::choose(state, [occurred].into_iter()).format(occurred)
}

impl Statement {
    fn new(text: impl Into<String>) -> Self {
        Self { text: Prose(text.into()), ..Self::default() }
    }
}

impl SummaryRow {
    fn new(anchor: &str, label: &str, statements: Vec<Statement>) -> Self {
        Self { anchor: anchor.to_owned(), label: label.to_owned(), statements }
    }
}

fn summarize(state: &State, incident: &Incident, profile: Profile) -> Vec<Content> {
    let impact = describe_impact(state, incident);
    let has_impact = !impact.is_empty() || !state.follows_record(SectionKey::IMPACT);
    let mut rows = vec![SummaryRow::new(Part::Impact.anchor(), heading(Part::Impact), impact)];
    rows.extend(describe_history(state));
    rows.extend(causes::list_rows(state, profile));
    rows.extend(actions::list_rows(state, profile));
    rows.extend(describe_resolved_alerts(state));
    let mut content = Vec::new();
    if let Some(summary) = find_written_summary(state, incident) {
        let news = remove_repeated_rows(state, &summary.text, profile);
        content.extend((!news.is_empty()).then(|| Content::Block(prose(news))));
    } else if let Some(status) = describe_status(state, incident, profile) {
        rows.insert(0, status);
    }
    if !has_impact && content.is_empty() && !incident.description.is_empty() {
        let description = vec![Statement::new(&incident.description)];
        rows.insert(0, SummaryRow::new(DESCRIPTION_ROW, "First report", description));
    }
    rows.retain(|row| !row.statements.is_empty());
    content.push(Content::Summary(rows));
    content
}

/// Since when the fault has recurred or drifted, if it has.
fn describe_history(state: &State) -> Option<SummaryRow> {
    let background = state.find_background(&state.list_lanes())?;
    let text = escape_markdown(&background.summarize()?) + "." + &cite(background.list_evidence());
    let statement = Statement { remark: background.caveats.join(" "), ..Statement::new(text) };
    Some(SummaryRow::new("history", "History", vec![statement]))
}

/// When the last alert resolved, if the status has said "Investigating" ever since.
pub(super) fn find_unanswered_resolution(state: &State) -> Option<Micros> {
    let resolved = state.find_all_resolved()?;
    let is_open = !is_finished(state.incident.as_ref()?) && state.past_onset().is_none();
    let is_quiet = has_held(state, resolved) && !state.may_alerts_fire();
    (is_open && is_quiet && !state.is_first_edition()).then_some(resolved)
}

fn describe_resolved_alerts(state: &State) -> Option<SummaryRow> {
    let time = format_minute(state, find_unanswered_resolution(state)?);
    let text =
        format!("The last alert resolved at {time}. The incident is not marked as resolved.");
    Some(SummaryRow::new("alerts", "Alerts", vec![Statement::new(text)]))
}

/// Whether page one names a root cause, but not what it did to anybody.
pub(super) fn lacks_impact(state: &State) -> bool {
    root_cause(state).is_some()
        && state.follows_record(SectionKey::IMPACT)
        && state
            .incident
            .as_ref()
            .is_some_and(|incident| describe_impact(state, incident).is_empty())
}

/// Whether the row "Impact" has the words of the finding.
pub(super) fn quotes_as_impact(state: &State, finding: &Finding) -> bool {
    let Some(incident) = &state.incident else { return false };
    let sentence = to_sentence(&finding.text);
    let is_quote =
        |statement: &Statement| statement.text.0.contains(sentence.trim_end_matches('.'));
    state.follows_record(SectionKey::IMPACT)
        && describe_impact(state, incident).iter().any(is_quote)
}

fn is_finished(incident: &Incident) -> bool {
    incident.state != IncidentState::Investigating || incident.closed.is_some()
}

fn is_resumed_since(state: &State, text: &AuthoredText) -> bool {
    find_relapse(state).is_some_and(|relapse| relapse.resumed.stamp.seq > text.stamp.seq)
}

/// The written summary. A summary that was written on resolving the incident no longer applies once
/// the incident is reopened. It is recognized by the status that was written with it.
fn find_written_summary<'a>(state: &'a State, incident: &Incident) -> Option<&'a AuthoredText> {
    let summary = state.parts.get(&Part::Summary)?;
    let is_from_resolving = state.stand.iter().any(|status| is_same_write(summary, status));
    let is_reopened = incident.state != IncidentState::Resolved || is_resumed_since(state, summary);
    if is_from_resolving && is_reopened {
        return None;
    }
    Some(summary)
}

/// Whether page one has the incident's description.
pub(super) fn shows_description(sections: &[ReportSection]) -> bool {
    has_row(sections, DESCRIPTION_ROW)
}

/// Whether page one has the latest status update, as its own row or as the summary of a resolution.
pub(super) fn shows_status(state: &State, sections: &[ReportSection]) -> bool {
    let summary =
        state.incident.as_ref().and_then(|incident| find_written_summary(state, incident));
    let is_summary =
        summary.zip(state.stand.last()).filter(|_| state.follows_record(SectionKey::SUMMARY));
    has_row(sections, STATUS_ROW)
        || is_summary.is_some_and(|(summary, status)| is_same_write(summary, status))
}

fn has_row(sections: &[ReportSection], anchor: &str) -> bool {
    sections.iter().flat_map(|section| &section.content).any(|content| {
        matches!(content, Content::Summary(rows) if rows.iter().any(|row| row.anchor == anchor))
    })
}

fn is_same_write(summary: &AuthoredText, status: &AuthoredText) -> bool {
    status.stamp.seq == summary.stamp.seq + 1 && status.stamp.at == summary.stamp.at
}

/// Whether later events have made the status update untrue, rather than only old.
fn is_overtaken(state: &State, status: &AuthoredText) -> bool {
    is_resumed_since(state, status) || check_summary(state).status.is_some()
}

/// Whether the incident is over, and page one has no summary because its last one is overtaken.
pub(super) fn has_lost_summary(state: &State) -> bool {
    let Some((incident, status)) = state.incident.as_ref().zip(state.stand.last()) else {
        return false;
    };
    is_finished(incident)
        && state.follows_record(SectionKey::SUMMARY)
        && find_written_summary(state, incident).is_none()
        && is_overtaken(state, status)
}

/// The row with the latest status update. `None` if later events made the update untrue, or if it
/// only repeats the other rows. An update from before the incident ended is labelled as such.
fn describe_status(state: &State, incident: &Incident, profile: Profile) -> Option<SummaryRow> {
    let status = state.stand.last()?;
    let is_before_end = (is_finished(incident) && status.stamp.at < incident.state_since)
        || (incident.closed.is_some() && incident.state == IncidentState::Investigating);
    if is_overtaken(state, status) || (is_before_end && state.is_first_edition()) {
        return None;
    }
    let time = format_minute(state, status.stamp.at);
    let (label, remark) = match incident.state {
        _ if find_past_end(state).is_some() => ("Summary", String::new()),
        IncidentState::Mitigated if is_before_end => {
            ("Last status", format!("As of {time}, before the incident was marked as mitigated."))
        }
        IncidentState::Resolved if is_before_end => {
            ("Last status", format!("As of {time}, before the incident was marked as resolved."))
        }
        _ if is_before_end => ("Last status", format!("As of {time}.")),
        _ => ("Status", format!("As of {time}.")),
    };
    let text = remove_repeated_rows(state, &status.text, profile);
    // A cause in a person's own words may lack the full stop that ends a sentence.
    let cause = quote_given_cause(state).unwrap_or_default();
    let news = text.strip_prefix(&cause).unwrap_or(&text).trim();
    if news.is_empty() {
        return None;
    }
    let statement = Statement { remark, ..Statement::new(news) };
    Some(SummaryRow::new(STATUS_ROW, label, vec![statement]))
}

fn describe_impact(state: &State, incident: &Incident) -> Vec<Statement> {
    if let Some(written) = state.parts.get(&Part::Impact) {
        return vec![Statement::new(&written.text)];
    }
    let Some(latest) = state.impact.last() else {
        let mut statements: Vec<_> = quote_impact_findings(state).map(Statement::new).collect();
        let mut quoted: BTreeSet<_> =
            state.list_impact_findings().map(|finding| finding.id).collect();
        statements.extend(causes::quote_steps(state, StepRole::Impact, &mut quoted));
        return statements;
    };
    let mut statement = Statement::new(&latest.text);
    // Date a statement from before the recovery, because its tense and numbers may not be final.
    if is_finished(incident) && find_recovery(state).is_some_and(|end| latest.stamp.at < end) {
        let time = format_minute(state, latest.stamp.at);
        statement.remark = format!("As stated at {time}, during the incident.");
    }
    vec![statement]
}

/// The first fix, mitigation, resolution or end of the impact. Of several periods, only the end of
/// the last one counts.
fn find_recovery(state: &State) -> Option<Micros> {
    let periods = list_impact_periods(state);
    let ended = periods.last().and_then(|last| last.ended).filter(|_| !state.is_first_edition());
    if periods.len() > 1 {
        return ended.or_else(|| state_since(state));
    }
    let fixes = list_fixes(state).into_iter().filter_map(|fix| Some(fix.done.as_ref()?.at));
    let milestones = milestone_times(state).into_iter();
    let endings = milestones.filter(|time| time.milestone >= Milestone::Mitigated);
    fixes.chain(endings.filter_map(|time| time.at)).chain(ended).min()
}

/// The computed durations, followed by the figures that people entered. Durations are dropped to
/// make room, except for the first.
fn list_key_figures(state: &State) -> Vec<Content> {
    let mut figures = timeline::list_durations(state);
    let entered = state.key_figures();
    figures.truncate(MAX_KEY_FIGURES.saturating_sub(entered.len()).max(1));
    figures.extend(entered.into_iter().map(|(value, label)| KeyFigure {
        label: Prose(escape_markdown(label)),
        value: Prose(escape_markdown(value)),
    }));
    if figures.is_empty() { Vec::new() } else { vec![Content::KeyFigures(figures)] }
}
