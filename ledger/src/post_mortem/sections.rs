//! Builds the sections of a post-mortem.

use super::words::{absence_words, flat, span, state_words, stream_name, time};
use super::{Block, RETRACTIONS, Section, end_words, ids_text, later, timeline};
use crate::event::{Observed, Part, Score, between};
use crate::id::{AnyId, EvidenceId};
use crate::rules::{
    Look, Verdict, absence_of_finding, already_seen, corroboration_of, effect_title, effect_words, look_of, moved, score_of, state_of,
    verdict_of,
};
use crate::state::{Action, Evidence, Progress, State, What};
use crate::text::{Prose, one_line};
use crate::view::look::{claim, shown, title_of};
use crate::view::parts::Sign;
use crate::view::room::median;
use evidence::time::Micros;

pub fn heading(part: Part) -> &'static str {
    match part {
        Part::Summary => "Summary",
        Part::Impact => "Impact",
        Part::WhatHappened => "What happened",
        Part::Findings => "Findings",
        Part::Hypotheses => "Hypotheses, and what spoke against them",
        Part::Actions => "Actions and their effects",
        Part::NotKnown => "What could not be checked",
        Part::FollowUps => "Follow-ups",
    }
}

/// Builds all non-empty sections in reading order.
pub(super) fn all(state: &State) -> Vec<Section> {
    // In the first three sections, manual text replaces the generated content. A replaced note
    // moves to its own section.
    let by_hand = |part: Part| state.parts.contains_key(&part);
    let or_record = |part: Part, record: Vec<Block>| if by_hand(part) { Vec::new() } else { record };
    let note = what_happened(state);
    let sections = [
        part(state, Part::Summary, or_record(Part::Summary, written(state.stand.last()))),
        part(state, Part::Impact, or_record(Part::Impact, written(state.impact.last()))),
        part(state, Part::WhatHappened, or_record(Part::WhatHappened, note.clone())),
        part(state, Part::Findings, findings(state)),
        part(state, Part::Hypotheses, hypotheses(state)),
        section("charts", "What was measured", charts(state)),
        section(RETRACTIONS, "What was believed and withdrawn", retractions(state)),
        section("predictions", "What was predicted", predictions(state)),
        part(state, Part::Actions, actions(state)),
        section("contradictions", "What did not go together", contradictions(state)),
        section("timeline", "Timeline", timeline::blocks(state)),
        part(state, Part::NotKnown, not_known(state)),
        part(state, Part::FollowUps, later::follow_ups(state)),
        section("note", "The running note", if by_hand(Part::WhatHappened) { note } else { Vec::new() }),
        section("measures", "How the investigation went", later::measures(state)),
        section("redactions", "What was taken out of the record", later::redactions(state)),
        section("evidence", "Evidence", evidence(state)),
        section("versions", "Versions", later::versions(state)),
    ];
    sections.into_iter().filter(|section| !section.blocks.is_empty()).collect()
}

/// Builds a section from its manual text followed by the generated blocks.
fn part(state: &State, part: Part, record: Vec<Block>) -> Section {
    let mut blocks = written(state.parts.get(&part));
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

pub(super) fn written(latest: Option<&std::sync::Arc<crate::state::Written>>) -> Vec<Block> {
    latest.map(|written| Block::Prose(Prose(written.text.clone()))).into_iter().collect()
}

/// The current paragraphs of the note, grouped by pass.
fn what_happened(state: &State) -> Vec<Block> {
    let mut blocks = Vec::new();
    let mut last_pass = None;
    let mut paragraphs: Vec<_> = state.paragraphs.values().collect();
    paragraphs.sort_by_key(|paragraph| (paragraph.pass, paragraph.written.seq));
    for paragraph in paragraphs {
        if last_pass != Some(paragraph.pass) {
            last_pass = Some(paragraph.pass);
            let pass = state.passes.iter().find(|pass| pass.number == paragraph.pass);
            blocks.extend(pass.map(|pass| Block::Heading(format!("{}. {} ({} UTC)", pass.number, pass.title, pass.started.at.short()))));
        }
        for version in paragraph.versions.iter().filter(|version| paragraph.heads.contains(&version.stamp.seq)) {
            blocks.push(Block::Prose(Prose(version.text.clone())));
        }
    }
    blocks
}

/// Unretracted findings, grouped by stream, most severe first.
fn findings(state: &State) -> Vec<Block> {
    let mut blocks = Vec::new();
    for stream in &state.streams {
        let mut own: Vec<_> = state.findings.values().filter(|finding| finding.stream == stream.key).collect();
        own.retain(|finding| !state.fallen.contains_key(&finding.id.into()));
        own.sort_by_key(|finding| (finding.severity.unwrap_or(u8::MAX), finding.recorded.seq));
        let rows = own.into_iter().map(|finding| {
            let rests: Vec<EvidenceId> = finding.cites.iter().filter_map(|cite| evidence_id(cite.id)).collect();
            let absence = absence_of_finding(state, finding).map(|absence| format!(" ({})", absence_words(absence))).unwrap_or_default();
            let mended = finding.mended.as_ref().map(|mended| {
                let checked = match &mended.checked {
                    None => "not checked".to_owned(),
                    Some((_, true, _)) => "the fix addresses it".to_owned(),
                    Some((_, false, why)) => format!("the fix does not address it: {}", flat(why)),
                };
                format!(" Fixed by {}; {checked}.", flat(&mended.by))
            });
            let mended = mended.unwrap_or_default();
            let sources = match corroboration_of(state, finding.id.into()).sources {
                0 => String::new(),
                1 => "(one source)".to_owned(),
                more => format!("({more} sources)"),
            };
            [
                finding.id.to_string(),
                format!("{}{absence}{mended}", flat(&finding.text)),
                format!("{} {sources}", ids_text(&rests)).trim().to_owned(),
                time(finding.recorded.at),
            ]
        });
        let rows: Vec<_> = rows.collect();
        if !rows.is_empty() {
            blocks.push(Block::Heading(stream.name.clone()));
            blocks.extend(table(["Id", "Finding", "Rests on", "Recorded, UTC"], rows));
        }
    }
    blocks
}

fn hypotheses(state: &State) -> Vec<Block> {
    let rows = state.hypotheses.values().map(|hypothesis| {
        let looks = hypothesis.refuters.iter().flat_map(|refuter| {
            let asked = state.questions.get(&refuter.question).map(|question| flat(&question.text)).unwrap_or_default();
            let question = refuter.question;
            let nobody = refuter.looks.is_empty().then(|| format!("{question} {asked} Nobody has looked"));
            let looked = refuter.looks.iter().map(move |look| {
                let words = match (look_of(state, look), look.observed) {
                    (Look::Seen, _) => "Observed",
                    (Look::NotSeen, _) => "Looked for, not observed",
                    (Look::Unproven, _) => "Not observed, but nothing shows that the query would have found it",
                    (Look::Undecided, _) => "Could not be told",
                    (Look::Fallen, Observed::Yes | Observed::No | Observed::CantTell) => "Its evidence fell",
                };
                format!("{question} {words}: {}", ids_text(&look.evidence))
            });
            nobody.into_iter().chain(looked)
        });
        let demoted = hypothesis.demoted.as_ref().map(|(_, why)| format!("Demoted: {}", flat(why)));
        let against: Vec<String> = looks.chain(demoted).collect();
        [hypothesis.id.to_string(), flat(&hypothesis.text), state_words(state_of(state, hypothesis)), against.join("; ")]
    });
    table(["Id", "Claim", "State", "What was looked for"], rows.collect())
}

/// Lists retractions, attributed to streams rather than people.
fn retractions(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state.retractions.values().collect();
    all.sort_by_key(|retraction| (retraction.stood_us, retraction.id));
    let rows = all.iter().map(|retraction| {
        let (text, stream) = claim(state, retraction.claim).unwrap_or_default();
        let stream = stream.map_or_else(String::new, |key| stream_name(state, key));
        [
            retraction.id.to_string(),
            format!("{} {}", retraction.claim, flat(&text)),
            stream,
            format!("{} ({})", flat(&retraction.why), ids_text(&retraction.killed_by)),
            span(retraction.stood_us),
        ]
    });
    let rows: Vec<_> = rows.collect();
    let count = rows.len();
    let mut blocks = table(["Id", "Claim", "Raised by", "What killed it", "Stood for"], rows);
    if let Some(median) = median(all.iter().map(|retraction| retraction.stood_us).collect()) {
        let words = if count == 1 { "claim was" } else { "claims were" };
        blocks.insert(0, Block::Prose(Prose(format!("{count} {words} withdrawn; the median time to retraction is {}.", span(median)))));
    }
    blocks
}

fn predictions(state: &State) -> Vec<Block> {
    let rows = state.predictions.values().map(|prediction| {
        let score = score_of(state, prediction);
        let words = match score.map(|scored| scored.score) {
            None => "not scored",
            Some(Score::Hit) => "hit",
            Some(Score::Miss) => "miss",
            Some(Score::NotDecidable) => "not decidable",
        };
        let sealed = match already_seen(state, prediction) {
            None => format!("{}, before any run on record here", time(prediction.sealed.at)),
            Some(id) => format!("{}, but already seen in {id}", time(prediction.sealed.at)),
        };
        let shown = score.map(|scored| format!("{} {}", ids_text(&scored.evidence), flat(&scored.why))).unwrap_or_default();
        let follows = prediction.hypothesis.map(|id| format!(" ({id})")).unwrap_or_default();
        [prediction.id.to_string(), format!("{}{follows}", flat(&prediction.text)), sealed, words.to_owned(), shown]
    });
    table(["Id", "Expected", "Sealed, UTC", "Came", "Shown by"], rows.collect())
}

fn actions(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state.actions.values().collect();
    all.sort_by_key(|action| (action.done.as_ref().map_or(Micros(i64::MAX), |done| done.at), action.id));
    let rows = all.into_iter().map(|action| {
        let when = action.done.as_ref().map_or_else(|| "not done".to_owned(), |done| time(done.at));
        let how = if action.command.is_empty() { String::new() } else { format!(" `{}`", action.command.replace('`', "'")) };
        let verdict = verdict_of(action).map_or("", Verdict::words).to_owned();
        [action.id.to_string(), format!("{}{how}", flat(&action.text)), when, verdict, measured(action)]
    });
    let mut blocks = table(["Id", "Action", "Done, UTC", "Verdict", "Before and after"], rows.collect());
    let measured = state.actions.values().filter(|action| action.measured.is_some());
    blocks.extend(measured.map(|action| chart(action.id, format!("{} {}", action.id, effect_title(&action.text, &effect_words(action))))));
    blocks
}

/// One chart per piece of pinned evidence.
fn charts(state: &State) -> Vec<Block> {
    let pinned = state.evidence.values().filter(|found| state.pinned.contains(&found.id.into()));
    let caption = |found: &Evidence| match &found.what {
        What::Run(run) => {
            let window = between(&time(run.query.window.start), &time(run.query.window.end));
            format!(
                "{} `{}`, {}, {window} UTC: {}",
                found.id,
                one_line(&title_of(found).replace('`', "'"), 200),
                run.source,
                reads(state, found)
            )
        }
        What::Material { .. } => format!("{} {}", found.id, flat(title_of(found))),
    };
    let block = |found: &Evidence| {
        let caption = caption(found);
        if is_one_value(found) { Block::Prose(Prose(caption)) } else { chart(found.id, caption) }
    };
    pinned.map(|found| block(found)).collect()
}

/// Whether a query has at most one value, so that a caption replaces the chart.
fn is_one_value(found: &Evidence) -> bool {
    let What::Run(run) = &found.what else { return false };
    let Progress::Answered(answered) = &run.progress else { return true };
    answered.summary.series <= 1 && answered.summary.items <= 1
}

fn chart(of: impl Into<AnyId>, caption: String) -> Block {
    Block::Chart { of: of.into(), caption: Prose(caption) }
}

fn measured(action: &Action) -> String {
    let (Some((_, effect)), Some((_, before, after))) = (&action.expects, &action.measured) else { return String::new() };
    let window = |measured: &crate::event::Measured| format!("{} to {} ({})", measured.low, measured.high, measured.evidence);
    let metric = effect.ask.text().replace('`', "'");
    format!("`{metric}`: {}; before {}, after {}", moved(before, after), window(before), window(after))
}

fn contradictions(state: &State) -> Vec<Block> {
    let rows = state.contradictions.values().map(|contradiction| {
        let sides = contradiction.sides.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
        let explained = contradiction.explained.as_ref().map_or_else(|| "not explained".to_owned(), |explained| flat(&explained.text));
        [contradiction.id.to_string(), flat(&contradiction.text), sides, explained]
    });
    table(["Id", "What does not go together", "Sides", "Explanation"], rows.collect())
}

fn not_known(state: &State) -> Vec<Block> {
    let mut rows: Vec<[String; 2]> = Vec::new();
    for question in state.questions.values() {
        match &question.closed {
            Some((_, crate::event::QuestionEnd::Answered, _)) => {}
            Some((_, how, why)) => {
                rows.push([question.id.to_string(), format!("{} {}: {}", flat(&question.text), end_words(*how), flat(why))]);
            }
            None if question.answers.is_empty() => rows.push([question.id.to_string(), format!("{} Still open.", flat(&question.text))]),
            None => {}
        }
    }
    for finding in state.findings.values().filter(|finding| !state.fallen.contains_key(&finding.id.into())) {
        rows.extend(finding.could_not_check.as_ref().map(|text| [finding.id.to_string(), flat(text)]));
    }
    table(["Where", "What"], rows)
}

fn evidence(state: &State) -> Vec<Block> {
    let rows = state.evidence.values().map(|found| {
        let (asked, window, digest) = match &found.what {
            What::Run(run) => {
                let window = run.query.window;
                let digest = match &run.progress {
                    Progress::Answered(answered) => answered.raw.as_ref(),
                    Progress::Pending | Progress::Ended { .. } => None,
                };
                (run.source.clone(), between(&time(window.start), &time(window.end)), digest)
            }
            What::Material { raw, .. } => (String::new(), String::new(), raw.as_ref()),
        };
        let title = format!("`{}`", one_line(&title_of(found).replace('`', "'"), 200));
        let digest = digest.map_or_else(String::new, |raw| format!("`{}`", raw.digest.get(..12).unwrap_or_default()));
        let executed = found.executed_at().map_or_else(String::new, time);
        [found.id.to_string(), format!("{title} {asked}"), window, executed, reads(state, found), digest]
    });
    table(["Id", "Query or source", "Window, UTC", "Executed, UTC", "Reads", "Digest"], rows.collect())
}

fn reads(state: &State, found: &Evidence) -> String {
    let shown = shown(state, found);
    let words = match &shown.sign {
        Sign::Value => shown.headline.phrase(),
        Sign::TrueZero => format!("0 {}", shown.headline.unit),
        Sign::UnprovenZero => "0? absence unproven".to_owned(),
        Sign::NoData => "no data".to_owned(),
        Sign::CouldNotAsk => format!("could not ask: {}", shown.reason.map(|reason| reason.what).unwrap_or_default()),
        Sign::Pending => "waits for its answer".to_owned(),
        Sign::Ended { why, .. } => format!("no answer: {why}"),
        Sign::Material => String::new(),
    };
    if words.is_empty() {
        return words;
    }
    let partial = if shown.missing.is_empty() { String::new() } else { format!(", partial: {}", shown.missing.join("; ")) };
    // A code span keeps the source's text from being parsed as markup.
    let text = format!("{}{partial}", words.trim()).replace('`', "'");
    format!("`{text}`")
}

pub(super) fn evidence_id(id: AnyId) -> Option<EvidenceId> {
    match id {
        AnyId::EvidenceId(id) => Some(id),
        _ => None,
    }
}
