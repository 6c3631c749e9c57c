//! Applies a person's change to a scope.
//!
//! A change holds only the differences to what the person saw. If Ada adds `billing` while Ben removes
//! `mail`, both changes therefore count.

use super::{Extent, Member, Origin, Scope};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::State;
use crate::text::printable;

/// Every query of a scan names all members, and must stay below the longest length of a query.
pub const MAX_CHOSEN_MEMBERS: usize = 50;
/// The longest name that DNS and Kubernetes allow.
const MAX_NAME_CHARS: usize = 253;
const OPERATION: &str = "could not change the scope";

#[derive(Clone, Debug)]
pub enum ScopeChange {
    Edit(ScopeEdit),
    /// Selects the whole environment.
    SearchEverything,
    /// Returns to the scope from before [`Self::SearchEverything`].
    CancelEverything,
}

#[derive(Clone, Debug, Default)]
pub struct ScopeEdit {
    /// The [`Scope::changed_after`] of the scope that the person saw.
    pub seen_change: u64,
    pub added: Vec<Member>,
    pub removed: Vec<Member>,
    pub label_filter: FilterEdit,
    pub log_filter: FilterEdit,
    /// Whether later alerts of the same rule and team get the resulting scope.
    pub is_remembered: bool,
}

/// A filter stays as it is if both texts are equal.
#[derive(Clone, Debug, Default)]
pub struct FilterEdit {
    pub seen: String,
    pub wanted: String,
}

impl ScopeChange {
    /// Returns the incident's scope after the change. The caller has checked the syntax of the filters.
    ///
    /// # Errors
    /// If the result is unusable, or would undo what somebody else has chosen in the meantime.
    pub fn apply(&self, state: &State) -> Result<Scope, Refusal> {
        let earlier = state.scope();
        let mut usable = earlier.clone();
        if state.is_scope_redacted() {
            usable.drop_redacted_names();
            usable.mark_as_chosen();
        }
        let mut scope = match self {
            Self::Edit(edit) => edit.apply(&usable)?,
            Self::SearchEverything => widen_to_environment(&usable),
            Self::CancelEverything => {
                earlier.before_everything.as_deref().unwrap_or(&earlier).clone()
            }
        };
        if scope != earlier {
            scope.changed_after = state.seq;
        }
        Ok(scope)
    }
}

impl ScopeEdit {
    fn apply(&self, earlier: &Scope) -> Result<Scope, Refusal> {
        if earlier.before_everything.is_some() && earlier.changed_after != self.seen_change {
            return Err(report_conflict("somebody chose to search everything"));
        }
        if !self.added.iter().all(Member::is_well_named) {
            let why = format!("a name must be one line of 1 to {MAX_NAME_CHARS} characters");
            return Err(refuse(why, "Choose from the list."));
        }
        let mut scope = earlier.clone();
        let is_same = |one: &Member, other: &Member| one.contains(other) && other.contains(one);
        scope.members.retain(|member| !self.removed.iter().any(|removed| is_same(member, removed)));
        for member in &self.added {
            scope.add_member(member.clone());
            if scope.members.len() > MAX_CHOSEN_MEMBERS {
                let why = format!("it would have more than {MAX_CHOSEN_MEMBERS} members");
                return Err(refuse(why, "Select fewer, or search everything."));
            }
        }
        self.label_filter.apply(&mut scope.label_filter)?;
        self.log_filter.apply(&mut scope.log_filter)?;
        if scope.members.is_empty() {
            if scope.label_filter.is_empty() && earlier.extent != Extent::Whole {
                let hint = "Select a namespace or a service, or search everything.";
                return Err(refuse("nothing would be left to search", hint));
            }
            scope.extent = Extent::Whole;
        }
        if scope != *earlier {
            scope.mark_as_chosen();
        }
        Ok(scope)
    }
}

impl FilterEdit {
    fn apply(&self, filter: &mut String) -> Result<(), Refusal> {
        if self.wanted == self.seen || self.wanted == *filter {
            return Ok(());
        }
        if *filter != self.seen {
            return Err(report_conflict(&format!("somebody changed the filter to “{filter}”")));
        }
        filter.clone_from(&self.wanted);
        Ok(())
    }
}

fn widen_to_environment(earlier: &Scope) -> Scope {
    // An unmeasured scope from the alert selects everything only until its members are found.
    if earlier.is_everything() && (earlier.is_measured() || earlier.origin == Origin::Person) {
        return earlier.clone();
    }
    let mut scope = Scope {
        places: earlier.places.clone(),
        contents: earlier.contents.clone(),
        ..Scope::default()
    };
    for place in &mut scope.places {
        place.is_required = false;
    }
    scope.mark_as_chosen();
    // A redaction may have taken all members, which leaves nothing to return to.
    let is_empty = earlier.extent == Extent::Members && earlier.members.is_empty();
    Scope { before_everything: (!is_empty).then(|| Box::new(earlier.clone())), ..scope }
}

impl Member {
    /// Whether it has a name, and each of its names is one short line.
    pub fn is_well_named(&self) -> bool {
        let is_name = |name: &String| {
            (1..=MAX_NAME_CHARS).contains(&name.chars().count())
                && !name.contains('\n')
                && printable(name).eq(name.chars())
        };
        !self.name().is_empty() && self.namespace.iter().chain(&self.service).all(is_name)
    }
}

impl Scope {
    /// Whether it selects all of its environment.
    pub fn is_everything(&self) -> bool {
        self.extent == Extent::Whole && !self.is_narrow() && self.log_filter.is_empty()
    }

    /// Whether its contents were measured for its present members.
    pub fn is_measured(&self) -> bool {
        self.contents.as_ref().is_some_and(|contents| !contents.is_outdated)
    }

    /// The contents stay for their label names, without the matchers that could hide a new member.
    fn mark_as_chosen(&mut self) {
        self.origin = Origin::Person;
        self.before_everything = None;
        if let Some(contents) = &mut self.contents {
            contents.is_outdated = true;
            contents.service_values.clear();
            contents.backend_filter.clear();
        }
    }
}

impl State {
    /// Whether a person has changed the scope since the running first look began.
    pub fn is_first_look_superseded(&self) -> bool {
        let status = self.alerts.first_look.as_ref();
        self.is_first_look_running()
            && status.is_some_and(|start| start.stamp.seq <= self.scope().changed_after)
    }
}

fn refuse(why: impl Into<String>, hint: &str) -> Refusal {
    Refusal::new(RefusalKind::Invalid, OPERATION, why, hint)
}

fn report_conflict(why: &str) -> Refusal {
    Refusal::new(RefusalKind::Conflict, OPERATION, why, "Open the scope again to see their choice.")
}
