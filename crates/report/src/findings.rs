//! Findings: their table in the post-mortem, and each stream's findings file.

use super::evidence_list::{describe_origin, describe_outcome, title_of};
use super::format::{
    DEPENDENCY_FLAG, absence_label, describe_retraction, format_time, join_ids, stream_name,
    with_citations,
};
use super::references::add_cautions;
use super::sections::{prose, section, table};
use super::{Block, Document, ids_in};
use evidence::secrets::mask;
use ledger::id::{FindingId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::event::QuestionEnd;
use ledger::model::state::{Evidence, EvidenceKind, Finding, Fix, Question, State};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::{absence_of_finding, corroboration_of, find_dispute};
use ledger::text::{code_block, escape_markdown, single_line};
use std::collections::BTreeSet;
use views::wording::describe_question;

/// A stream's findings, retracted ones included, with the exact queries behind them. `None` if
/// there is no such stream.
pub fn findings_file(state: &State, stream: &StreamKey) -> Option<Document> {
    findings_file_with_names(state, &Names::default(), stream)
}

/// Like [`findings_file`], and names the suppliers of evidence who are in `names`.
pub fn findings_file_with_names(
    state: &State,
    names: &Names,
    stream: &StreamKey,
) -> Option<Document> {
    let title = format!("{}: {}", state.incident.as_ref()?.title, state.stream(stream)?.name);
    let impact = RetractionImpact::of(state);
    let own = state.findings.values().filter(|finding| finding.stream == *stream);
    let mut findings: Vec<Block> =
        own.flat_map(|finding| describe_finding(state, &impact, finding)).collect();
    if findings.is_empty() {
        findings.push(prose("No findings have been recorded."));
    }
    let questions = state.questions.values().filter(|question| question.stream == *stream);
    let unanswered =
        questions.filter_map(|question| describe_unanswered(state, question)).collect();
    let mut sections = vec![
        section("findings", "Findings", findings),
        section(
            "questions",
            "Unanswered questions",
            table(["ID", "Question", "Status"], unanswered),
        ),
    ];
    let cited = ids_in(&sections);
    let records = state.evidence.values().filter(|record| cited.contains(&record.id.into()));
    sections.push(section(
        "evidence",
        "Evidence",
        records.flat_map(|record| describe_evidence(state, record)).collect(),
    ));
    Some(add_cautions(Document::new(state, title, Vec::new(), sections), state, names))
}

fn describe_finding(state: &State, impact: &RetractionImpact, finding: &Finding) -> Vec<Block> {
    let heading = Block::Heading(format!("{}, {}", finding.id, format_time(finding.recorded.at)));
    if let Some(retraction) = state.retraction_of(finding.id) {
        return vec![heading, prose(describe_retraction(&finding.text, retraction))];
    }
    let mut details =
        vec![format!("Evidence: {}", join_ids(finding.cites.iter().map(|cite| cite.id)))];
    let questions = finding.answers.iter().filter_map(|id| state.questions.get(id));
    details.extend(questions.map(|question| format!("Question: {}", describe_question(question))));
    for (label, text) in [
        ("Reasoning", &finding.reasoning),
        ("Ruled out", &finding.ruled_out),
        ("Could not check", &finding.could_not_check),
    ] {
        details.extend(text.as_ref().map(|text| format!("{label}: {}", single_line(text))));
    }
    details.extend(list_caveats(state, impact, finding));
    let dispute = find_dispute(state, finding.id.into());
    details
        .extend(dispute.map(|open| format!("**Disputed because:** {}", single_line(&open.text))));
    let sources = corroboration_of(state, finding.id.into()).sources;
    if sources > 1 {
        details.push(format!("Draws on {sources} sources."));
    }
    vec![heading, prose(&finding.text), prose(format!("- {}", details.join("\n- ")))]
}

fn describe_evidence(state: &State, record: &Evidence) -> Vec<Block> {
    let mut blocks = vec![prose(format!(
        "**{}: {}**\n{}",
        record.id,
        title_of(state, record),
        describe_origin(state, record)
    ))];
    if let EvidenceKind::Run(run) = &record.what {
        blocks.push(prose(code_block("", &mask(&run.query.ask.entered_text()))));
        blocks.push(prose(format!("Result: {}", describe_outcome(state, record))));
    }
    blocks
}

pub(super) fn active_findings(state: &State) -> impl Iterator<Item = &Finding> {
    state
        .findings
        .values()
        .map(|finding| &**finding)
        .filter(|finding| !state.is_retracted(finding.id))
}

/// The unretracted findings that the report has not `quoted`, most severe first. One with a recorded
/// fix is listed in any case, because nothing else tells of that fix.
pub(super) fn list_findings(state: &State, quoted: &BTreeSet<FindingId>) -> Vec<Block> {
    let impact = RetractionImpact::of(state);
    let mut findings: Vec<&Finding> = active_findings(state).collect();
    findings.retain(|finding| finding.mended.is_some() || !quoted.contains(&finding.id));
    findings.sort_by_key(|finding| (finding.severity.unwrap_or(u8::MAX), finding.recorded.seq));
    let has_several_streams = findings.windows(2).any(|pair| match pair {
        [one, other] => one.stream != other.stream,
        _ => false,
    });
    let rows = findings.into_iter().map(|finding| {
        let [id, text, time] = build_row(state, &impact, finding);
        let stream = if has_several_streams {
            escape_markdown(&stream_name(state, &finding.stream))
        } else {
            String::new()
        };
        [id, text, stream, time]
    });
    table(["ID", "Finding", "Stream", "Recorded"], rows.collect())
}

pub(super) fn build_row(
    state: &State,
    impact: &RetractionImpact,
    finding: &Finding,
) -> [String; 3] {
    let mut parts = vec![with_citations(&finding.text, &finding.cites)];
    parts.extend(list_caveats(state, impact, finding));
    [finding.id.to_string(), parts.join(" "), format_time(finding.recorded.at)]
}

fn list_caveats(state: &State, impact: &RetractionImpact, finding: &Finding) -> Vec<String> {
    let caveats = [
        impact.for_item(finding.id.into()).map(|_| DEPENDENCY_FLAG.to_owned()),
        absence_of_finding(state, finding).map(absence_label),
        finding.mended.as_ref().map(describe_fix),
    ];
    caveats.into_iter().flatten().collect()
}

fn describe_fix(fix: &Fix) -> String {
    let checked = match &fix.checked {
        None => "not checked.".to_owned(),
        Some((_, true, _)) => "the fix addresses it.".to_owned(),
        Some((_, false, why)) => format!("the fix does not address it: {}", single_line(why)),
    };
    format!("Fixed by {}; {checked}", single_line(&fix.by).trim_end_matches('.'))
}

pub(super) fn list_unknowns(state: &State) -> Vec<Block> {
    let questions = state.questions.values().filter_map(|question| {
        let [id, text, status] = describe_unanswered(state, question)?;
        let purpose = question.refutes.map(|tested| format!("Test of {tested}. "));
        Some([id, purpose.unwrap_or_default() + &text, status])
    });
    let gaps = active_findings(state).filter_map(|finding| {
        Some([
            finding.id.to_string(),
            single_line(finding.could_not_check.as_ref()?),
            "Not checked".to_owned(),
        ])
    });
    table(["ID", "Question", "Status"], questions.chain(gaps).collect())
}

fn describe_unanswered(state: &State, question: &Question) -> Option<[String; 3]> {
    let status = match &question.closed {
        Some((.., why)) if state.is_withdrawn(question) => {
            format!("Withdrawn: {}", single_line(why))
        }
        Some((_, QuestionEnd::Unproven, why)) => format!("Inconclusive: {}", single_line(why)),
        Some((_, QuestionEnd::CouldNotLook, why)) => {
            format!("Could not check: {}", single_line(why))
        }
        None if state.is_open(question) => "Not answered yet".to_owned(),
        Some((_, QuestionEnd::Answered, _)) | None => return None,
    };
    Some([question.id.to_string(), describe_question(question), status])
}
