//! Builds the sections of a post-mortem.

use super::format::{
    absence_label, format_duration, format_time, single_line, state_label, stream_name,
};
use super::{Block, RETRACTIONS, Section, closing, join_ids, question_end_label, timeline};
use crate::event::{Observed, Part, Score, format_time_range};
use crate::id::{AnyId, EvidenceId};
use crate::rules::{
    TestOutcome, Verdict, absence_of_finding, already_seen, corroboration_of, describe_change,
    describe_effect, effect_title, evaluate_test, score_of, state_of, verdict_of,
};
use crate::state::{Action, Evidence, EvidenceKind, Progress, State};
use crate::text::{Prose, one_line};
use crate::view::context::{claim_text, describe_result, evidence_title};
use crate::view::parts::ResultKind;
use crate::view::room::median;
use evidence::time::Micros;

pub fn heading(part: Part) -> &'static str {
    match part {
        Part::Summary => "Summary",
        Part::Impact => "Impact",
        Part::WhatHappened => "What happened",
        Part::Findings => "Findings",
        Part::Hypotheses => "Hypotheses and tests",
        Part::Actions => "Actions and their effects",
        Part::NotKnown => "What could not be checked",
        Part::FollowUps => "Follow-ups",
    }
}

/// Builds all non-empty sections in reading order.
pub(super) fn build_all(state: &State) -> Vec<Section> {
    // In the first three sections, manual text replaces the generated content. A replaced note
    // moves to its own section.
    let is_manual = |part: Part| state.parts.contains_key(&part);
    let unless_manual =
        |part: Part, record: Vec<Block>| if is_manual(part) { Vec::new() } else { record };
    let note = render_note(state);
    let sections = [
        build_part(
            state,
            Part::Summary,
            unless_manual(Part::Summary, prose_blocks(state.stand.last())),
        ),
        build_part(
            state,
            Part::Impact,
            unless_manual(Part::Impact, prose_blocks(state.impact.last())),
        ),
        build_part(state, Part::WhatHappened, unless_manual(Part::WhatHappened, note.clone())),
        build_part(state, Part::Findings, list_findings(state)),
        build_part(state, Part::Hypotheses, list_hypotheses(state)),
        section("charts", "Measurements", list_charts(state)),
        section(RETRACTIONS, "Retracted claims", list_retractions(state)),
        section("predictions", "Predictions", list_predictions(state)),
        build_part(state, Part::Actions, list_actions(state)),
        section("contradictions", "Contradictions", list_contradictions(state)),
        section("timeline", "Timeline", timeline::blocks(state)),
        build_part(state, Part::NotKnown, list_unknowns(state)),
        build_part(state, Part::FollowUps, closing::list_follow_ups(state)),
        section(
            "note",
            "The running note",
            if is_manual(Part::WhatHappened) { note } else { Vec::new() },
        ),
        section("measures", "How the investigation went", closing::list_metrics(state)),
        section("redactions", "Redactions", closing::list_redactions(state)),
        section("evidence", "Evidence", list_evidence(state)),
        section("versions", "Versions", closing::list_versions(state)),
    ];
    sections.into_iter().filter(|section| !section.blocks.is_empty()).collect()
}

/// Builds a section from its manual text followed by the generated blocks.
fn build_part(state: &State, part: Part, record: Vec<Block>) -> Section {
    let mut blocks = prose_blocks(state.parts.get(&part));
    blocks.extend(record);
    section(part.anchor(), heading(part), blocks)
}

pub(super) fn section(anchor: &str, heading: &str, blocks: Vec<Block>) -> Section {
    Section { anchor: anchor.to_owned(), heading: heading.to_owned(), blocks }
}

pub(super) fn table<const N: usize>(columns: [&str; N], rows: Vec<[String; N]>) -> Vec<Block> {
    if rows.is_empty() {
        return Vec::new();
    }
    let rows = rows.into_iter().map(|row| row.into_iter().map(Prose).collect()).collect();
    vec![Block::Table { columns: columns.map(str::to_owned).to_vec(), rows }]
}

pub(super) fn prose_blocks(
    latest: Option<&std::sync::Arc<crate::state::AuthoredText>>,
) -> Vec<Block> {
    latest.map(|written| Block::Prose(Prose(written.text.clone()))).into_iter().collect()
}

/// The current paragraphs of the note, grouped by pass.
fn render_note(state: &State) -> Vec<Block> {
    let mut blocks = Vec::new();
    let mut last_pass = None;
    let mut paragraphs: Vec<_> = state.paragraphs.values().collect();
    paragraphs.sort_by_key(|paragraph| (paragraph.pass, paragraph.written.seq));
    for paragraph in paragraphs {
        if last_pass != Some(paragraph.pass) {
            last_pass = Some(paragraph.pass);
            let pass = state.passes.iter().find(|pass| pass.number == paragraph.pass);
            blocks.extend(pass.map(|pass| {
                Block::Heading(format!(
                    "{}. {} ({} UTC)",
                    pass.number,
                    pass.title,
                    pass.started.at.short()
                ))
            }));
        }
        for version in
            paragraph.versions.iter().filter(|version| paragraph.heads.contains(&version.stamp.seq))
        {
            blocks.push(Block::Prose(Prose(version.text.clone())));
        }
    }
    blocks
}

/// Unretracted findings, grouped by stream, most severe first.
fn list_findings(state: &State) -> Vec<Block> {
    let mut blocks = Vec::new();
    for stream in &state.streams {
        let mut own: Vec<_> =
            state.findings.values().filter(|finding| finding.stream == stream.key).collect();
        own.retain(|finding| !state.fallen.contains_key(&finding.id.into()));
        own.sort_by_key(|finding| (finding.severity.unwrap_or(u8::MAX), finding.recorded.seq));
        let rows = own.into_iter().map(|finding| {
            let supporting: Vec<EvidenceId> =
                finding.cites.iter().filter_map(|cite| evidence_id(cite.id)).collect();
            let absence = absence_of_finding(state, finding)
                .map(|absence| format!(" ({})", absence_label(absence)))
                .unwrap_or_default();
            let fix = finding.mended.as_ref().map(|fix| {
                let checked = match &fix.checked {
                    None => "not checked".to_owned(),
                    Some((_, true, _)) => "the fix addresses it".to_owned(),
                    Some((_, false, why)) => {
                        format!("the fix does not address it: {}", single_line(why))
                    }
                };
                format!(" Fixed by {}; {checked}.", single_line(&fix.by))
            });
            let fix = fix.unwrap_or_default();
            let sources = match corroboration_of(state, finding.id.into()).sources {
                0 => String::new(),
                1 => "(one source)".to_owned(),
                more => format!("({more} sources)"),
            };
            [
                finding.id.to_string(),
                format!("{}{absence}{fix}", single_line(&finding.text)),
                format!("{} {sources}", join_ids(&supporting)).trim().to_owned(),
                format_time(finding.recorded.at),
            ]
        });
        let rows: Vec<_> = rows.collect();
        if !rows.is_empty() {
            blocks.push(Block::Heading(stream.name.clone()));
            blocks.extend(table(["Id", "Finding", "Evidence", "Recorded, UTC"], rows));
        }
    }
    blocks
}

fn list_hypotheses(state: &State) -> Vec<Block> {
    let rows = state.hypotheses.values().map(|hypothesis| {
        let checks = hypothesis.refuters.iter().flat_map(|refuter| {
            let asked = state
                .questions
                .get(&refuter.question)
                .map(|question| single_line(&question.text))
                .unwrap_or_default();
            let question = refuter.question;
            let unchecked =
                refuter.looks.is_empty().then(|| format!("{question} {asked} Not checked"));
            let checked = refuter.looks.iter().map(move |check| {
                let label = match (evaluate_test(state, check), check.observed) {
                    (TestOutcome::Seen, _) => "Observed",
                    (TestOutcome::NotSeen, _) => "Looked for, not observed",
                    (TestOutcome::Unproven, _) => {
                        "Not observed, but nothing shows that the query would have found it"
                    }
                    (TestOutcome::Undecided, _) => "Inconclusive",
                    (TestOutcome::Fallen, Observed::Yes | Observed::No | Observed::CantTell) => {
                        "Evidence retracted"
                    }
                };
                format!("{question} {label}: {}", join_ids(&check.evidence))
            });
            unchecked.into_iter().chain(checked)
        });
        let demoted =
            hypothesis.demoted.as_ref().map(|(_, why)| format!("Demoted: {}", single_line(why)));
        let against: Vec<String> = checks.chain(demoted).collect();
        [
            hypothesis.id.to_string(),
            single_line(&hypothesis.text),
            state_label(state_of(state, hypothesis)),
            against.join("; "),
        ]
    });
    table(["Id", "Claim", "State", "Tests"], rows.collect())
}

/// Lists retractions, attributed to streams rather than people.
fn list_retractions(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state.retractions.values().collect();
    all.sort_by_key(|retraction| (retraction.stood_us, retraction.id));
    let rows = all.iter().map(|retraction| {
        let (text, stream) = claim_text(state, retraction.claim).unwrap_or_default();
        let stream = stream.map_or_else(String::new, |key| stream_name(state, key));
        [
            retraction.id.to_string(),
            format!("{} {}", retraction.claim, single_line(&text)),
            stream,
            format!("{} ({})", single_line(&retraction.why), join_ids(&retraction.killed_by)),
            format_duration(retraction.stood_us),
        ]
    });
    let rows: Vec<_> = rows.collect();
    let count = rows.len();
    let mut blocks = table(["Id", "Claim", "Raised by", "Refuted by", "Time to retraction"], rows);
    if let Some(median) = median(all.iter().map(|retraction| retraction.stood_us).collect()) {
        let label = if count == 1 { "claim was" } else { "claims were" };
        blocks.insert(
            0,
            Block::Prose(Prose(format!(
                "{count} {label} withdrawn; the median time to retraction is {}.",
                format_duration(median)
            ))),
        );
    }
    blocks
}

fn list_predictions(state: &State) -> Vec<Block> {
    let rows = state.predictions.values().map(|prediction| {
        let score = score_of(state, prediction);
        let label = match score.map(|scored| scored.score) {
            None => "not scored",
            Some(Score::Hit) => "hit",
            Some(Score::Miss) => "miss",
            Some(Score::NotDecidable) => "not decidable",
        };
        let sealed = match already_seen(state, prediction) {
            None => format!("{}, before any run on record here", format_time(prediction.sealed.at)),
            Some(id) => format!("{}, but already seen in {id}", format_time(prediction.sealed.at)),
        };
        let shown = score
            .map(|scored| format!("{} {}", join_ids(&scored.evidence), single_line(&scored.why)))
            .unwrap_or_default();
        let follows = prediction.hypothesis.map(|id| format!(" ({id})")).unwrap_or_default();
        [
            prediction.id.to_string(),
            format!("{}{follows}", single_line(&prediction.text)),
            sealed,
            label.to_owned(),
            shown,
        ]
    });
    table(["Id", "Expected", "Sealed, UTC", "Outcome", "Evidence"], rows.collect())
}

fn list_actions(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state.actions.values().collect();
    all.sort_by_key(|action| {
        (action.done.as_ref().map_or(Micros(i64::MAX), |done| done.at), action.id)
    });
    let rows = all.into_iter().map(|action| {
        let when =
            action.done.as_ref().map_or_else(|| "not done".to_owned(), |done| format_time(done.at));
        let how = if action.command.is_empty() {
            String::new()
        } else {
            format!(" `{}`", action.command.replace('`', "'"))
        };
        let verdict = verdict_of(action).map_or("", Verdict::label).to_owned();
        [
            action.id.to_string(),
            format!("{}{how}", single_line(&action.text)),
            when,
            verdict,
            format_measurement(action),
        ]
    });
    let mut blocks =
        table(["Id", "Action", "Done, UTC", "Verdict", "Before and after"], rows.collect());
    let measured = state.actions.values().filter(|action| action.measured.is_some());
    blocks.extend(measured.map(|action| {
        chart(
            action.id,
            format!("{} {}", action.id, effect_title(&action.text, &describe_effect(action))),
        )
    }));
    blocks
}

/// One chart per piece of pinned evidence.
fn list_charts(state: &State) -> Vec<Block> {
    let pinned = state.evidence.values().filter(|record| state.pinned.contains(&record.id.into()));
    let caption = |record: &Evidence| match &record.what {
        EvidenceKind::Run(run) => {
            let window = format_time_range(
                &format_time(run.query.window.start),
                &format_time(run.query.window.end),
            );
            format!(
                "{} `{}`, {}, {window} UTC: {}",
                record.id,
                one_line(&evidence_title(record).replace('`', "'"), 200),
                run.source,
                format_result(state, record)
            )
        }
        EvidenceKind::Material { .. } => {
            format!("{} {}", record.id, single_line(evidence_title(record)))
        }
    };
    let block = |record: &Evidence| {
        let caption = caption(record);
        if is_one_value(record) { Block::Prose(Prose(caption)) } else { chart(record.id, caption) }
    };
    pinned.map(|record| block(record)).collect()
}

/// Whether a query has at most one value, so that a caption replaces the chart.
fn is_one_value(record: &Evidence) -> bool {
    let EvidenceKind::Run(run) = &record.what else { return false };
    let Progress::Answered(answered) = &run.progress else { return true };
    answered.summary.series <= 1 && answered.summary.items <= 1
}

fn chart(of: impl Into<AnyId>, caption: String) -> Block {
    Block::Chart { of: of.into(), caption: Prose(caption) }
}

fn format_measurement(action: &Action) -> String {
    let (Some((_, effect)), Some((_, before, after))) = (&action.expects, &action.measured) else {
        return String::new();
    };
    let window = |measured: &crate::event::Measurement| {
        format!("{} to {} ({})", measured.low, measured.high, measured.evidence)
    };
    let metric = effect.ask.text().replace('`', "'");
    format!(
        "`{metric}`: {}; before {}, after {}",
        describe_change(before, after),
        window(before),
        window(after)
    )
}

fn list_contradictions(state: &State) -> Vec<Block> {
    let rows = state.contradictions.values().map(|contradiction| {
        let sides =
            contradiction.sides.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
        let explained = contradiction
            .explained
            .as_ref()
            .map_or_else(|| "not explained".to_owned(), |explained| single_line(&explained.text));
        [contradiction.id.to_string(), single_line(&contradiction.text), sides, explained]
    });
    table(["Id", "Contradiction", "Sides", "Explanation"], rows.collect())
}

fn list_unknowns(state: &State) -> Vec<Block> {
    let mut rows: Vec<[String; 2]> = Vec::new();
    for question in state.questions.values() {
        match &question.closed {
            Some((_, crate::event::QuestionEnd::Answered, _)) => {}
            Some((_, how, why)) => {
                rows.push([
                    question.id.to_string(),
                    format!(
                        "{} {}: {}",
                        single_line(&question.text),
                        question_end_label(*how),
                        single_line(why)
                    ),
                ]);
            }
            None if question.answers.is_empty() => rows.push([
                question.id.to_string(),
                format!("{} Still open.", single_line(&question.text)),
            ]),
            None => {}
        }
    }
    for finding in
        state.findings.values().filter(|finding| !state.fallen.contains_key(&finding.id.into()))
    {
        rows.extend(
            finding
                .could_not_check
                .as_ref()
                .map(|text| [finding.id.to_string(), single_line(text)]),
        );
    }
    table(["Where", "What"], rows)
}

fn list_evidence(state: &State) -> Vec<Block> {
    let rows = state.evidence.values().map(|record| {
        let (asked, window, digest) = match &record.what {
            EvidenceKind::Run(run) => {
                let window = run.query.window;
                let digest = match &run.progress {
                    Progress::Answered(answered) => answered.raw.as_ref(),
                    Progress::Pending | Progress::Ended { .. } => None,
                };
                (
                    run.source.clone(),
                    format_time_range(&format_time(window.start), &format_time(window.end)),
                    digest,
                )
            }
            EvidenceKind::Material { raw, .. } => (String::new(), String::new(), raw.as_ref()),
        };
        let title = format!("`{}`", one_line(&evidence_title(record).replace('`', "'"), 200));
        let digest = digest.map_or_else(String::new, |raw| {
            format!("`{}`", raw.digest.get(..12).unwrap_or_default())
        });
        let executed = record.executed_at().map_or_else(String::new, format_time);
        [
            record.id.to_string(),
            format!("{title} {asked}"),
            window,
            executed,
            format_result(state, record),
            digest,
        ]
    });
    table(
        ["Id", "Query or source", "Window, UTC", "Executed, UTC", "Result", "Digest"],
        rows.collect(),
    )
}

fn format_result(state: &State, record: &Evidence) -> String {
    let shown = describe_result(state, record);
    let label = match &shown.sign {
        ResultKind::Value => shown.headline.phrase(),
        ResultKind::TrueZero => format!("0 {}", shown.headline.unit),
        ResultKind::UnprovenZero => "0? absence unproven".to_owned(),
        ResultKind::NoData => "no data".to_owned(),
        ResultKind::CouldNotAsk => {
            format!("query failed: {}", shown.reason.map(|reason| reason.what).unwrap_or_default())
        }
        ResultKind::Pending => "pending".to_owned(),
        ResultKind::Ended { why, .. } => format!("no answer: {why}"),
        ResultKind::Material => String::new(),
    };
    if label.is_empty() {
        return label;
    }
    let partial = if shown.missing.is_empty() {
        String::new()
    } else {
        format!(", partial: {}", shown.missing.join("; "))
    };
    // A code span keeps the source's text from being parsed as markup.
    let text = format!("{}{partial}", label.trim()).replace('`', "'");
    format!("`{text}`")
}

pub(super) fn evidence_id(id: AnyId) -> Option<EvidenceId> {
    match id {
        AnyId::EvidenceId(id) => Some(id),
        _ => None,
    }
}
