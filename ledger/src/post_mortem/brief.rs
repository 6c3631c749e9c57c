//! The one-page handover brief for the next coordinator.

use super::sections::{section, table, written};
use super::words::{flat, state_words, stream_name, time};
use super::{Block, Document, fallen_of, ids_text, post_mortem};
use crate::falls::Falls;
use crate::id::AnyId;
use crate::rules::{HypothesisState, state_of};
use crate::state::State;
use crate::text::Prose;
use serde::{Deserialize, Serialize};

const FALLS: usize = 6;

/// Returns `None` before the incident is opened.
pub fn brief(state: &State) -> Option<Document> {
    let Document { title, facts, seq, .. } = post_mortem(state)?;
    let sections = [
        section("stand", "Where we stand", written(state.stand.last())),
        section("impact", "Impact", written(state.impact.last())),
        section("pass", "The last pass", last_pass(state)),
        section("live", "What may still be the cause", live(state)),
        section("questions", "Open questions", open_questions(state)),
        section("decisions", "What waits for a decision, and what was done last", actions(state)),
        section("contradictions", "What does not go together", contradictions(state)),
        section("fell", "What fell last", fell(state)),
        section("marked", "What rests on what fell", marked(state)),
        section("streams", "Streams", streams(state)),
    ];
    let sections: Vec<_> = sections.into_iter().filter(|section| !section.blocks.is_empty()).collect();
    let fallen = fallen_of(state, &sections);
    Some(Document { title: format!("{title}: brief for whoever coordinates next"), facts, lint: Vec::new(), sections, fallen, seq })
}

/// Prefilled values for the form that ends a pass.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassDraft {
    /// Surviving and contradicted hypotheses.
    pub believed: String,
    /// Retractions since the pass began.
    pub fell: String,
    /// Unexplained contradictions and open questions.
    pub next: String,
}

/// Drafts the summary of the current pass. Fields with nothing to report are empty.
pub fn pass_draft(state: &State) -> PassDraft {
    let began = state.passes.last().map_or(0, |pass| pass.started.seq);
    let believed = state.hypotheses.values().filter_map(|hypothesis| match state_of(state, hypothesis) {
        alive @ (HypothesisState::Surviving(_) | HypothesisState::Contradicted) => {
            Some(format!("- {} {} ({})", hypothesis.id, flat(&hypothesis.text), state_words(alive)))
        }
        _ => None,
    });
    let fell = state.retractions.values().filter(|retraction| retraction.stamp.seq > began);
    let fell = fell.map(|retraction| format!("- {}: {} {}", retraction.id, retraction.claim, flat(&retraction.why)));
    let disputed = state.contradictions.values().filter(|contradiction| contradiction.explained.is_none());
    let disputed = disputed.map(|contradiction| format!("- {}: which of them holds? {}", contradiction.id, flat(&contradiction.text)));
    let open = state.questions.values().filter(|question| question.answers.is_empty() && question.closed.is_none());
    let open = open.map(|question| format!("- {} {}", question.id, flat(&question.text)));
    let lines = |lines: Vec<String>| lines.join("\n");
    PassDraft { believed: lines(believed.collect()), fell: lines(fell.collect()), next: lines(disputed.chain(open).collect()) }
}

fn last_pass(state: &State) -> Vec<Block> {
    let Some(pass) = state.passes.last() else { return Vec::new() };
    let Some(ended) = state.passes.iter().rev().find_map(|pass| Some((pass, pass.ended.as_ref()?))) else {
        return vec![Block::Prose(Prose(format!("Pass {}, {}, since {} UTC.", pass.number, flat(&pass.title), time(pass.started.at))))];
    };
    let (pass, ended) = ended;
    let mut blocks = vec![Block::Heading(format!("{}. {}, ended {} UTC", pass.number, flat(&pass.title), time(ended.stamp.at)))];
    for (name, text) in [("Believed", &ended.believed), ("Fell", &ended.fell), ("Next", &ended.next)] {
        if !text.is_empty() {
            blocks.push(Block::Prose(Prose(format!("**{name}**\n\n{text}"))));
        }
    }
    blocks
}

fn live(state: &State) -> Vec<Block> {
    let rows = state.hypotheses.values().filter_map(|hypothesis| {
        let words = match state_of(state, hypothesis) {
            HypothesisState::Hunch | HypothesisState::Refuted | HypothesisState::Demoted | HypothesisState::Retracted => return None,
            alive => state_words(alive),
        };
        let unlooked = hypothesis.refuters.iter().filter(|refuter| refuter.looks.is_empty()).map(|refuter| refuter.question.to_string());
        Some([hypothesis.id.to_string(), flat(&hypothesis.text), words, unlooked.collect::<Vec<_>>().join(" ")])
    });
    table(["Id", "Claim", "State", "Not looked for yet"], rows.collect())
}

fn open_questions(state: &State) -> Vec<Block> {
    let open = state.questions.values().filter(|question| question.answers.is_empty() && question.closed.is_none());
    let rows = open.map(|question| {
        let stands = match (&question.taken, &question.seen) {
            (Some(_), _) => "taken",
            (None, Some(_)) => "seen",
            (None, None) => "not seen",
        };
        [question.id.to_string(), flat(&question.text), stream_name(state, &question.stream), time(question.asked.at), stands.to_owned()]
    });
    table(["Id", "Question", "Stream", "Asked, UTC", "State"], rows.collect())
}

fn actions(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state.actions.values().collect();
    all.sort_by_key(|action| (action.done.is_some(), std::cmp::Reverse(action.proposed.seq)));
    let rows = all.into_iter().map(|action| {
        let stands = match (&action.done, &action.decided) {
            (Some(done), _) if action.confirmed.is_none() && !done.by.is_empty() => format!("done {} UTC, not confirmed", time(done.at)),
            (Some(done), _) => format!("done {} UTC", time(done.at)),
            (None, Some((_, true, _))) => "approved, not done".to_owned(),
            (None, Some((_, false, why))) => format!("declined: {}", flat(why)),
            (None, None) => "waits for a decision".to_owned(),
        };
        [action.id.to_string(), flat(&action.text), stands]
    });
    table(["Id", "Action", "State"], rows.collect())
}

fn contradictions(state: &State) -> Vec<Block> {
    let open = state.contradictions.values().filter(|contradiction| contradiction.explained.is_none());
    let rows = open.map(|contradiction| {
        let sides = contradiction.sides.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
        [contradiction.id.to_string(), flat(&contradiction.text), sides]
    });
    table(["Id", "What does not go together", "Sides"], rows.collect())
}

fn fell(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state.retractions.values().collect();
    all.sort_by_key(|retraction| std::cmp::Reverse(retraction.stamp.seq));
    let rows = all.into_iter().take(FALLS).map(|retraction| {
        let killers = ids_text(&retraction.killed_by);
        [
            retraction.id.to_string(),
            retraction.claim.to_string(),
            format!("{} ({killers})", flat(&retraction.why)),
            time(retraction.stamp.at),
        ]
    });
    table(["Id", "What", "What killed it", "When, UTC"], rows.collect())
}

fn marked(state: &State) -> Vec<Block> {
    let ids: Vec<AnyId> = Falls::of(state).all();
    if ids.is_empty() {
        return Vec::new();
    }
    let words = ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
    vec![Block::Prose(Prose(format!("Nobody has stood by these since, or written them anew: {words}.")))]
}

fn streams(state: &State) -> Vec<Block> {
    let rows = state.streams.iter().map(|stream| {
        let owner = if stream.owner.is_some() { "owned" } else { "nobody owns it" };
        [stream.name.clone(), stream.source.clone().unwrap_or_default(), owner.to_owned()]
    });
    table(["Stream", "Source", "Owner"], rows.collect())
}
