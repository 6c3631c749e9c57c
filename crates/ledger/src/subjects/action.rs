//! Actions on the affected system, and their effects.

use crate::id::{ActionId, ActorId};
use crate::model::event::{Cite, Direction, Effect, Measurement, Role, StatedOutcome};
use crate::model::state::{AuthoredText, Stamp, State, is_default};
use crate::model::synopsis::{Field, Synopsis, Values};
use crate::model::wording::{Row, Wording, field_row, format_code, item_row};
use crate::replay::apply::links::{link, link_all, unlink};
use crate::replay::apply::{Touched, ensure_new, get_mut, sign_text};
use crate::rules::assessment::Assessment;
use crate::rules::drafts::find_quoted_verdict;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub(crate) mod assignee;
pub mod commands;

const OUTCOME_NOTE: &str = "outcome note";
pub(crate) const FIXES: &str = "list of fixes";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ActionEvent {
    /// Also precedes `Done` for an action that was performed without a proposal.
    Proposed {
        action: ActionId,
        text: String,
        /// The exact command or change; may be empty.
        command: String,
        cites: Vec<Cite>,
    },
    /// The expected effect was set, before the action was done.
    EffectExpected {
        action: ActionId,
        effect: Box<Effect>,
    },
    /// An action was approved or declined.
    Decided {
        action: ActionId,
        approved: bool,
        /// May be empty if approved.
        why: String,
    },
    Done {
        action: ActionId,
        at: Micros,
        /// Who performed it, as free text. Empty means the actor.
        by: String,
        /// The exact command or change. Empty means as proposed.
        command: String,
    },
    /// The time of an action was corrected. The previous time stays visible and the effect must be
    /// measured again.
    Corrected {
        action: ActionId,
        at: Micros,
    },
    /// A second person confirmed that the action was performed as recorded.
    Confirmed {
        action: ActionId,
    },
    EffectMeasured {
        action: ActionId,
        before: Box<Measurement>,
        after: Box<Measurement>,
    },
    /// The metric for an action was chosen after the action was done.
    MetricChosen {
        action: ActionId,
        effect: Box<Effect>,
    },
    Assigned {
        action: ActionId,
        /// `None` leaves the action unassigned.
        to: Option<ActorId>,
    },
    /// A person stated the effect without a measurement, or took that back.
    OutcomeStated {
        action: ActionId,
        outcome: Option<StatedOutcome>,
    },
    /// A person said how they know the outcome. An empty text removes the note.
    OutcomeNoted {
        action: ActionId,
        text: String,
        cites: Vec<Cite>,
    },
    /// The server reached a verdict on the latest measurement.
    Assessed {
        action: ActionId,
        /// `None` if a redaction has made it unreadable.
        verdict: Option<Arc<Assessment>>,
    },
    /// A person said which actions fixed the incident.
    FixesNamed {
        /// An empty list says that no recorded action did. `None` leaves the question open.
        fixes: Option<Vec<ActionId>>,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Action {
    pub id: ActionId,
    pub text: String,
    pub cites: Vec<Cite>,
    /// The exact command or change; may be empty.
    pub command: String,
    pub proposed: Stamp,
    /// The expected effect.
    pub expects: Option<(Stamp, Effect)>,
    /// Whether it was approved, and why.
    pub decided: Option<(Stamp, bool, String)>,
    pub done: Option<Done>,
    pub confirmed: Option<Stamp>,
    /// The metric before and after the action.
    pub measured: Option<(Stamp, Measurement, Measurement)>,
    /// The verdict on `measured`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub assessment: Option<Arc<Assessment>>,
    /// The latest assignment. [`State::assignee`] tells whether it still holds.
    #[serde(default, skip_serializing_if = "is_default")]
    pub assignment: Option<Assignment>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub outcome: Option<OutcomeReport>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub outcome_note: Option<Arc<AuthoredText>>,
}

impl Action {
    /// A proposal that has no citations and no command.
    pub fn new(id: ActionId, text: String, proposed: Stamp) -> Self {
        Self {
            id,
            text,
            cites: Vec::new(),
            command: String::new(),
            proposed,
            expects: None,
            decided: None,
            done: None,
            confirmed: None,
            measured: None,
            assessment: None,
            assignment: None,
            outcome: None,
            outcome_note: None,
        }
    }
}

/// What a person said about the effect of an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutcomeReport {
    pub stated: StatedOutcome,
    pub stamp: Stamp,
}

/// The record of an action being performed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Done {
    pub recorded: Stamp,
    /// When the action was performed.
    pub at: Micros,
    /// Who performed it, as free text. Empty means the person who recorded it.
    pub by: String,
    /// Previous values of `at`, each with the event that set it.
    pub earlier: Vec<(Stamp, Micros)>,
    /// The latest correction.
    pub corrected: Option<Stamp>,
}

impl Done {
    /// The stamp of the event that set the current `at`.
    pub fn latest_stamp(&self) -> &Stamp {
        self.corrected.as_ref().unwrap_or(&self.recorded)
    }
}

/// Who is to perform an action, or to answer a question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assignment {
    pub person: ActorId,
    /// Who assigned or took it, and when.
    pub stamp: Stamp,
}

impl Assignment {
    /// Whether the assignee has accepted the action.
    pub fn is_taken(&self) -> bool {
        self.stamp.by == self.person
    }
}

impl State {
    pub fn stated_outcome(&self, id: ActionId) -> Option<StatedOutcome> {
        Some(self.actions.get(&id)?.outcome.as_ref()?.stated)
    }

    pub fn outcome_note(&self, id: ActionId) -> Option<&str> {
        Some(&self.actions.get(&id)?.outcome_note.as_ref()?.text)
    }

    /// `None` unless the action's present measurement has one.
    pub fn find_assessment(&self, action: &Action) -> Option<Assessment> {
        action.measured.as_ref()?;
        self.actions.get(&action.id)?.assessment.as_deref().cloned()
    }

    /// `None` while the assignee is read-only, and for good once they were removed, so that
    /// someone else can take the action.
    pub fn assignee(&self, id: ActionId) -> Option<Assignment> {
        let assignment = self.actions.get(&id)?.assignment.as_ref()?;
        self.is_in_force(assignment).then(|| assignment.clone())
    }

    /// An assignment lapses when its person leaves the incident or may only read it.
    pub(crate) fn is_in_force(&self, assignment: &Assignment) -> bool {
        self.members.get(&assignment.person).is_some_and(|member| {
            let has_rejoined = member.since > assignment.stamp.at;
            member.role != Role::Reader && !has_rejoined
        })
    }
}

/// What is known about the actions as a whole.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ActionFacts {
    /// The latest answer. [`State::find_named_fixes`] tells whether it still holds.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) fixes: Option<NamedFixes>,
    /// The verdicts as a status or a summary quoted them, oldest first.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) quoted_verdicts: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NamedFixes {
    pub actions: Vec<ActionId>,
    pub stamp: Stamp,
}

/// The answer as a message quotes it.
pub(crate) fn format_fixes(fixes: Option<&[ActionId]>) -> String {
    match fixes {
        None => String::new(),
        Some([]) => "none".to_owned(),
        Some(fixes) => fixes.iter().map(ActionId::to_string).collect::<Vec<_>>().join(" "),
    }
}

impl ActionEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::Proposed { action, text, command, cites } => {
                Synopsis::creating(*action).searching_all([text, command]).citing(cites)
            }
            Self::EffectExpected { action, .. } | Self::MetricChosen { action, .. } => {
                Synopsis::of(*action).replacing_unquoted("metric")
            }
            Self::Decided { action, why, .. } => Synopsis::of(*action).searching(why),
            Self::Done { action, command, .. } => Synopsis::of(*action).searching(command),
            Self::Corrected { action, at } => {
                Synopsis::of(*action).replacing("time", at.day_time())
            }
            Self::Confirmed { action } => Synopsis::of(*action),
            Self::EffectMeasured { action, .. } => Synopsis::of(*action).automatic(),
            Self::Assigned { action, to } => {
                Synopsis::of(*action).editing_unquoted("assignee", to.is_some())
            }
            Self::OutcomeStated { action, outcome } => {
                Synopsis::of(*action).editing("outcome", outcome.map_or("", StatedOutcome::as_str))
            }
            Self::OutcomeNoted { action, text, cites } => {
                Synopsis::of(*action).editing(OUTCOME_NOTE, text).searching(text).citing(cites)
            }
            Self::Assessed { action, verdict } => {
                Synopsis::of(*action).setting("verdict", verdict.is_some()).automatic()
            }
            Self::FixesNamed { fixes } => {
                Synopsis::default().editing(FIXES, format_fixes(fixes.as_deref()))
            }
        }
    }

    pub(crate) fn describe(&self, wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::Proposed { action, text, .. } => item_row(*action, "proposed", text),
            Self::EffectExpected { action, effect } | Self::MetricChosen { action, effect } => {
                let label = match effect.direction {
                    Direction::Up => "expected to raise",
                    Direction::Down => "expected to lower",
                };
                item_row(*action, label, &format_code(effect.ask.text()))
            }
            Self::Decided { action, approved, why } => {
                item_row(*action, if *approved { "to do" } else { "declined" }, why)
            }
            Self::Done { action, at, .. } => {
                let text = wording
                    .state
                    .actions
                    .get(action)
                    .map_or_else(String::new, |action| action.text.clone());
                item_row(*action, format!("done {} UTC", at.short()), &text)
            }
            Self::Corrected { action, at } => {
                item_row(*action, format!("was done {} UTC, as corrected", at.short()), "")
            }
            Self::Confirmed { action } => item_row(*action, "confirmed", ""),
            Self::EffectMeasured { action, before, after } => item_row(
                *action,
                "measured",
                &format!("{} before, {} after", before.median, after.median),
            ),
            Self::Assigned { action, to: Some(person) } => {
                item_row(*action, format!("assigned to {}", wording.person(person)), "")
            }
            Self::Assigned { action, to: None } => item_row(*action, "assignee cleared", ""),
            Self::OutcomeStated { action, outcome } => field_row(
                Some((*action).into()),
                "outcome",
                outcome.map_or("", StatedOutcome::as_str),
            ),
            Self::OutcomeNoted { action, text, .. } => {
                field_row(Some((*action).into()), OUTCOME_NOTE, text)
            }
            Self::Assessed { .. } => None,
            Self::FixesNamed { fixes } => field_row(None, FIXES, &format_fixes(fixes.as_deref())),
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &ActionEvent,
) -> Result<Touched, String> {
    match event {
        ActionEvent::Proposed { action, text, command, cites } => {
            ensure_new(&state.actions, action)?;
            let proposed = Action {
                cites: cites.clone(),
                command: command.clone(),
                ..Action::new(*action, text.clone(), stamp.clone())
            };
            state.actions.insert(*action, Arc::new(proposed));
            link_all(state, (*action).into(), cites);
        }
        ActionEvent::EffectExpected { action, effect } => {
            let action = get_mut(&mut state.actions, action)?;
            if action.done.is_some() {
                return Err(format!(
                    "{} was done before it was said what it would change",
                    action.id
                ));
            }
            action.expects = Some((stamp.clone(), (**effect).clone()));
        }
        ActionEvent::MetricChosen { action, effect } => {
            get_mut(&mut state.actions, action)?.expects =
                Some((stamp.clone(), (**effect).clone()));
            discard_measurement(state, *action)?;
        }
        ActionEvent::Decided { action, approved, why } => {
            get_mut(&mut state.actions, action)?.decided =
                Some((stamp.clone(), *approved, why.clone()));
        }
        ActionEvent::Done { action, at, by, command } => {
            let action = get_mut(&mut state.actions, action)?;
            if action.done.is_some() {
                return Err(format!("{} had been done before; the first record stands", action.id));
            }
            if !command.is_empty() {
                action.command.clone_from(command);
            }
            action.done = Some(Done {
                recorded: stamp.clone(),
                at: *at,
                by: by.clone(),
                earlier: Vec::new(),
                corrected: None,
            });
            // An action recorded by the person who performed it needs no confirmation.
            action.confirmed = by.is_empty().then(|| stamp.clone());
        }
        ActionEvent::Corrected { action, at } => {
            let corrected = get_mut(&mut state.actions, action)?;
            let Some(done) = &mut corrected.done else {
                return Err(format!("{action} is not on record as done"));
            };
            let previous_stamp =
                done.corrected.replace(stamp.clone()).unwrap_or_else(|| done.recorded.clone());
            done.earlier.push((previous_stamp, std::mem::replace(&mut done.at, *at)));
            // An existing confirmation applied to the previous time.
            corrected.confirmed =
                (done.by.is_empty() && done.recorded.by == stamp.by).then(|| stamp.clone());
            // Both windows moved, which invalidates the measurement.
            discard_measurement(state, *action)?;
        }
        ActionEvent::Confirmed { action } => {
            get_mut(&mut state.actions, action)?.confirmed.get_or_insert_with(|| stamp.clone());
        }
        ActionEvent::EffectMeasured { action, before, after } => {
            let measured = get_mut(&mut state.actions, action)?;
            measured.measured = Some((stamp.clone(), (**before).clone(), (**after).clone()));
            measured.assessment = None;
            link(state, before.evidence.into(), (*action).into());
            link(state, after.evidence.into(), (*action).into());
        }
        ActionEvent::Assessed { action, verdict } => {
            get_mut(&mut state.actions, action)?.assessment.clone_from(verdict);
        }
        ActionEvent::Assigned { action, to } => {
            get_mut(&mut state.actions, action)?.assignment =
                to.clone().map(|person| Assignment { person, stamp: stamp.clone() });
            return Ok(Touched::ALL);
        }
        ActionEvent::OutcomeStated { action, outcome } => {
            get_mut(&mut state.actions, action)?.outcome =
                outcome.map(|stated| OutcomeReport { stated, stamp: stamp.clone() });
            return Ok(Touched::ALL);
        }
        ActionEvent::OutcomeNoted { action, text, cites } => {
            get_mut(&mut state.actions, action)?.outcome_note =
                (!text.is_empty()).then(|| sign_text(stamp, text, cites));
            return Ok(Touched::ALL);
        }
        ActionEvent::FixesNamed { fixes } => {
            Arc::make_mut(&mut state.action_facts).fixes =
                fixes.clone().map(|actions| NamedFixes { actions, stamp: stamp.clone() });
            return Ok(Touched::ALL);
        }
    }
    Ok(Touched::ACTIONS)
}

/// Lets an accepted draft be recognized after a later measurement has reworded its verdict.
pub(crate) fn remember_quoted_verdict(state: &mut State, stamp: &Stamp, text: &str) {
    let Some(verdict) = find_quoted_verdict(state, text) else { return };
    let values = Values::OnePerKey(format!("quoted verdict {verdict}"));
    let field = Field { label: "quoted verdict", is_set: true, values, is_manual: true };
    state.field_writes.record(None, field, stamp);
    let quoted = &mut Arc::make_mut(&mut state.action_facts).quoted_verdicts;
    quoted.retain(|earlier| *earlier != verdict);
    quoted.push(verdict);
}

fn discard_measurement(state: &mut State, id: ActionId) -> Result<(), String> {
    let action = get_mut(&mut state.actions, &id)?;
    let (measured, cites) = (action.measured.take(), action.cites.clone());
    if let Some((_, before, after)) = measured {
        unlink(state, before.evidence.into(), id.into());
        unlink(state, after.evidence.into(), id.into());
        link_all(state, id.into(), &cites);
    }
    Ok(())
}
