//! The one-page handover brief for the next coordinator.

use super::format::{format_time, single_line, state_label, stream_name};
use super::sections::{prose_blocks, section, table};
use super::{Block, Document, find_retracted, join_ids, post_mortem};
use crate::id::AnyId;
use crate::retraction_impact::RetractionImpact;
use crate::rules::{HypothesisState, state_of};
use crate::state::State;
use crate::text::Prose;
use serde::{Deserialize, Serialize};

const MAX_RETRACTIONS: usize = 6;

/// Returns `None` before the incident is opened.
pub fn brief(state: &State) -> Option<Document> {
    let Document { title, facts, seq, .. } = post_mortem(state)?;
    let sections = [
        section("stand", "Where we stand", prose_blocks(state.stand.last())),
        section("impact", "Impact", prose_blocks(state.impact.last())),
        section("pass", "The last pass", summarize_last_pass(state)),
        section("live", "Possible causes", list_live_hypotheses(state)),
        section("questions", "Open questions", list_open_questions(state)),
        section("decisions", "Pending and recent actions", list_actions(state)),
        section("contradictions", "Open contradictions", list_contradictions(state)),
        section("fell", "Recent retractions", list_retractions(state)),
        section("marked", "Items that depend on retracted claims", list_flagged(state)),
        section("streams", "Streams", list_streams(state)),
    ];
    let sections: Vec<_> =
        sections.into_iter().filter(|section| !section.blocks.is_empty()).collect();
    let fallen = find_retracted(state, &sections);
    Some(Document {
        title: format!("{title}: handover brief"),
        facts,
        lint: Vec::new(),
        sections,
        fallen,
        seq,
    })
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
    let believed =
        state.hypotheses.values().filter_map(|hypothesis| match state_of(state, hypothesis) {
            alive @ (HypothesisState::Surviving(_) | HypothesisState::Contradicted) => {
                Some(format!(
                    "- {} {} ({})",
                    hypothesis.id,
                    single_line(&hypothesis.text),
                    state_label(alive)
                ))
            }
            _ => None,
        });
    let fell = state.retractions.values().filter(|retraction| retraction.stamp.seq > began);
    let fell = fell.map(|retraction| {
        format!("- {}: {} {}", retraction.id, retraction.claim, single_line(&retraction.why))
    });
    let disputed =
        state.contradictions.values().filter(|contradiction| contradiction.explained.is_none());
    let disputed = disputed.map(|contradiction| {
        format!("- {}: which is correct? {}", contradiction.id, single_line(&contradiction.text))
    });
    let open = state
        .questions
        .values()
        .filter(|question| question.answers.is_empty() && question.closed.is_none());
    let open = open.map(|question| format!("- {} {}", question.id, single_line(&question.text)));
    let lines = |lines: Vec<String>| lines.join("\n");
    PassDraft {
        believed: lines(believed.collect()),
        fell: lines(fell.collect()),
        next: lines(disputed.chain(open).collect()),
    }
}

fn summarize_last_pass(state: &State) -> Vec<Block> {
    let Some(pass) = state.passes.last() else { return Vec::new() };
    let Some(ended) = state.passes.iter().rev().find_map(|pass| Some((pass, pass.ended.as_ref()?)))
    else {
        return vec![Block::Prose(Prose(format!(
            "Pass {}, {}, since {} UTC.",
            pass.number,
            single_line(&pass.title),
            format_time(pass.started.at)
        )))];
    };
    let (pass, ended) = ended;
    let mut blocks = vec![Block::Heading(format!(
        "{}. {}, ended {} UTC",
        pass.number,
        single_line(&pass.title),
        format_time(ended.stamp.at)
    ))];
    for (name, text) in
        [("Believed", &ended.believed), ("Retracted", &ended.fell), ("Next", &ended.next)]
    {
        if !text.is_empty() {
            blocks.push(Block::Prose(Prose(format!("**{name}**\n\n{text}"))));
        }
    }
    blocks
}

fn list_live_hypotheses(state: &State) -> Vec<Block> {
    let rows = state.hypotheses.values().filter_map(|hypothesis| {
        let text = match state_of(state, hypothesis) {
            HypothesisState::Hunch
            | HypothesisState::Refuted
            | HypothesisState::Demoted
            | HypothesisState::Retracted => return None,
            alive => state_label(alive),
        };
        let unchecked = hypothesis
            .refuters
            .iter()
            .filter(|refuter| refuter.looks.is_empty())
            .map(|refuter| refuter.question.to_string());
        Some([
            hypothesis.id.to_string(),
            single_line(&hypothesis.text),
            text,
            unchecked.collect::<Vec<_>>().join(" "),
        ])
    });
    table(["Id", "Claim", "State", "Open tests"], rows.collect())
}

fn list_open_questions(state: &State) -> Vec<Block> {
    let open = state
        .questions
        .values()
        .filter(|question| question.answers.is_empty() && question.closed.is_none());
    let rows = open.map(|question| {
        let status = match (&question.taken, &question.seen) {
            (Some(_), _) => "taken",
            (None, Some(_)) => "seen",
            (None, None) => "not seen",
        };
        [
            question.id.to_string(),
            single_line(&question.text),
            stream_name(state, &question.stream),
            format_time(question.asked.at),
            status.to_owned(),
        ]
    });
    table(["Id", "Question", "Stream", "Asked, UTC", "State"], rows.collect())
}

fn list_actions(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state.actions.values().collect();
    all.sort_by_key(|action| (action.done.is_some(), std::cmp::Reverse(action.proposed.seq)));
    let rows = all.into_iter().map(|action| {
        let status = match (&action.done, &action.decided) {
            (Some(done), _) if action.confirmed.is_none() && !done.by.is_empty() => {
                format!("done {} UTC, not confirmed", format_time(done.at))
            }
            (Some(done), _) => format!("done {} UTC", format_time(done.at)),
            (None, Some((_, true, _))) => "approved, not done".to_owned(),
            (None, Some((_, false, why))) => format!("declined: {}", single_line(why)),
            (None, None) => "awaiting a decision".to_owned(),
        };
        [action.id.to_string(), single_line(&action.text), status]
    });
    table(["Id", "Action", "State"], rows.collect())
}

fn list_contradictions(state: &State) -> Vec<Block> {
    let open =
        state.contradictions.values().filter(|contradiction| contradiction.explained.is_none());
    let rows = open.map(|contradiction| {
        let sides =
            contradiction.sides.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
        [contradiction.id.to_string(), single_line(&contradiction.text), sides]
    });
    table(["Id", "Contradiction", "Sides"], rows.collect())
}

fn list_retractions(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state.retractions.values().collect();
    all.sort_by_key(|retraction| std::cmp::Reverse(retraction.stamp.seq));
    let rows = all.into_iter().take(MAX_RETRACTIONS).map(|retraction| {
        let refuting = join_ids(&retraction.killed_by);
        [
            retraction.id.to_string(),
            retraction.claim.to_string(),
            format!("{} ({refuting})", single_line(&retraction.why)),
            format_time(retraction.stamp.at),
        ]
    });
    table(["Id", "What", "Refuted by", "When, UTC"], rows.collect())
}

fn list_flagged(state: &State) -> Vec<Block> {
    let ids: Vec<AnyId> = RetractionImpact::of(state).all();
    if ids.is_empty() {
        return Vec::new();
    }
    let text = ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
    vec![Block::Prose(Prose(format!("Not yet reaffirmed or revised: {text}.")))]
}

fn list_streams(state: &State) -> Vec<Block> {
    let rows = state.streams.iter().map(|stream| {
        let owner = if stream.owner.is_some() { "owned" } else { "unassigned" };
        [stream.name.clone(), stream.source.clone().unwrap_or_default(), owner.to_owned()]
    });
    table(["Stream", "Source", "Owner"], rows.collect())
}
