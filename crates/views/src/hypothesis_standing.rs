//! The three states in which people see a hypothesis, and what follows from them: the counts of
//! hypotheses, and which tests still need an answer.

use crate::item_title::name_items;
use crate::simulation::simulate;
use ledger::id::HypothesisId;
use ledger::model::event::{Event, HypothesisEvent};
use ledger::model::state::{Hypothesis, Question, State};
use ledger::rules::{
    CausalRole, HypothesisState, causal_role, count_tests, describe_objections, is_candidate,
    passed_tests, state_of,
};
use serde::{Deserialize, Serialize};

/// What every screen says of a hypothesis. REST and MCP give the finer [`HypothesisState`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Standing {
    /// Nothing has decided it yet, or it is a contributing factor.
    #[default]
    Open,
    /// A person marked it. A contradiction does not remove the mark.
    RootCause,
    /// It was refuted, retracted, superseded or kept as only a trigger.
    RuledOut,
}

impl Standing {
    /// An absorbed hypothesis stands as its survivor does. An unknown ID counts as open.
    pub fn of(state: &State, id: HypothesisId) -> Self {
        use HypothesisState::{Demoted, Refuted, Retracted};
        let id = state.find_survivor(id);
        let Some(hypothesis) = state.hypotheses.get(&id) else { return Self::Open };
        if matches!(state_of(state, hypothesis), Demoted | Refuted | Retracted)
            || matches!(causal_role(state, id), Some(CausalRole::SupersededBy(_)))
        {
            Self::RuledOut
        } else if hypothesis.cause.is_some() && is_candidate(state, hypothesis) {
            Self::RootCause
        } else {
            Self::Open
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Open => "Open",
            Self::RootCause => "Root cause",
            Self::RuledOut => "Ruled out",
        }
    }
}

/// How many rows of the table of hypotheses are in each state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandingCount {
    pub open: usize,
    pub root_causes: usize,
    pub ruled_out: usize,
    /// How many of those that are ruled out were only superseded.
    pub superseded: usize,
    /// How many of those that are ruled out were retracted.
    pub retracted: usize,
    /// How many of those that are ruled out were kept as a trigger.
    pub triggers: usize,
}

impl StandingCount {
    /// Counts the rows that `include` accepts. Every count of hypotheses comes from here.
    pub fn of(state: &State, include: impl Fn(&Hypothesis) -> bool) -> Self {
        let mut count = Self::default();
        for hypothesis in state.list_hypotheses().filter(|hypothesis| include(hypothesis)) {
            match Standing::of(state, hypothesis.id) {
                Standing::Open => count.open += 1,
                Standing::RootCause => count.root_causes += 1,
                Standing::RuledOut => count.ruled_out += 1,
            }
            match Exit::of(state, hypothesis) {
                Some(Exit::Superseded) => count.superseded += 1,
                Some(Exit::Retracted) => count.retracted += 1,
                Some(Exit::Trigger) => count.triggers += 1,
                None => {}
            }
        }
        count
    }

    pub fn total(self) -> usize {
        self.open + self.root_causes + self.ruled_out
    }

    /// Completes "They were …" for the rows that are ruled out. A report has no table to say that nobody
    /// disproved some of them.
    pub fn name_exits(self) -> String {
        let disproved = self.ruled_out - self.superseded - self.retracted - self.triggers;
        let exits = [
            (disproved, "ruled out"),
            (self.triggers, "kept as a trigger"),
            (self.superseded, "superseded"),
            (self.retracted, "retracted"),
        ];
        let names: Vec<&str> =
            exits.iter().filter(|(count, _)| *count > 0).map(|(_, name)| *name).collect();
        names.join(" or ")
    }
}

/// How a hypothesis came to be ruled out, other than by a test or a finding.
#[derive(Clone, Copy)]
enum Exit {
    Trigger,
    Superseded,
    Retracted,
}

impl Exit {
    fn of(state: &State, hypothesis: &Hypothesis) -> Option<Self> {
        match (state_of(state, hypothesis), causal_role(state, hypothesis.id)) {
            (HypothesisState::Demoted, _) => Some(Self::Trigger),
            (HypothesisState::Retracted, _) => Some(Self::Retracted),
            (_, Some(CausalRole::SupersededBy(_))) => Some(Self::Superseded),
            _ => None,
        }
    }

    fn label(self) -> &'static str {
        match self {
            Self::Trigger => "Kept as a trigger",
            Self::Superseded => "Superseded",
            Self::Retracted => "Retracted",
        }
    }
}

/// The state for a picker or a preview, such as `Open, no test passed` or `Ruled out, superseded`.
pub fn describe_standing(state: &State, id: HypothesisId) -> String {
    let survivor = state.find_survivor(id);
    if survivor != id {
        return format!("Merged into {survivor}");
    }
    let standing = Standing::of(state, id);
    let label = standing.label();
    let Some(hypothesis) = state.hypotheses.get(&id) else { return label.to_owned() };
    match (standing, Exit::of(state, hypothesis)) {
        (_, Some(exit)) => format!("{label}, {}", exit.label().to_lowercase()),
        (Standing::RuledOut, None) => label.to_owned(),
        _ if passed_tests(state, hypothesis) > 0 => format!("{label}, passed a test"),
        _ => format!("{label}, no test passed"),
    }
}

/// What a list says beside the state: how the hypothesis fared in its tests, after what speaks against
/// it. For one that is ruled out, it says how, and is empty if that was by a test or a finding.
pub fn remark_on_standing(state: &State, id: HypothesisId) -> String {
    let Some(hypothesis) = state.hypotheses.get(&id) else { return String::new() };
    if Standing::of(state, id) == Standing::RuledOut {
        return Exit::of(state, hypothesis).map_or("", Exit::label).to_owned();
    }
    let (computed, count) = (state_of(state, hypothesis), count_tests(state, hypothesis));
    // "0 of 1 test passed" would read as a failure of a test that nobody has run.
    let tests = match (computed, count.total) {
        (HypothesisState::Untested, 1) => "Its test has no result yet".to_owned(),
        (HypothesisState::Untested, 2..) => "Its tests have no results yet".to_owned(),
        _ => count.describe(),
    };
    let objections = (computed == HypothesisState::Contradicted).then(|| {
        let named = describe_objections(state, hypothesis).map(|text| name_items(state, &text));
        named.unwrap_or_else(|| "Contradicted".to_owned())
    });
    let role = causal_role(state, id).map(|role| role.label().to_owned());
    role.into_iter().chain(objections).chain([tests]).collect::<Vec<_>>().join(" · ")
}

/// The open hypothesis that would be ruled out if `absorbed` were merged into `survivor`. It can be
/// either, because the survivor gets the failed tests of the other, which then shares its state.
pub fn find_merge_loser(
    state: &State,
    absorbed: &Hypothesis,
    survivor: &Hypothesis,
) -> Option<HypothesisId> {
    // Tests count only for a proposed hypothesis, so the merge proposes a survivor that is a hunch.
    let proposal = (absorbed.proposed.is_some() && survivor.proposed.is_none()).then(|| {
        let (text, cites) = (survivor.text.clone(), survivor.cites.clone());
        HypothesisEvent::Proposed { hypothesis: survivor.id, text, cites }
    });
    let merge = HypothesisEvent::Merged { hypothesis: absorbed.id, survivor: Some(survivor.id) };
    let events = proposal.into_iter().chain([merge]).map(Event::Hypothesis);
    let after = simulate(state, &survivor.noted.by, events);
    [survivor.id, absorbed.id].into_iter().find(|id| {
        Standing::of(state, *id) == Standing::Open
            && Standing::of(&after, *id) == Standing::RuledOut
    })
}

/// Whether the question waits for somebody. A test stops waiting while its hypothesis is ruled out.
pub fn needs_answer(state: &State, question: &Question) -> bool {
    state.is_open(question)
        && question.refutes.is_none_or(|id| Standing::of(state, id) != Standing::RuledOut)
}

/// The questions that [need an answer](needs_answer), oldest first.
pub fn list_waiting_questions(state: &State) -> impl Iterator<Item = &Question> {
    let all = state.questions.values().map(|question| &**question);
    all.filter(|question| needs_answer(state, question))
}
