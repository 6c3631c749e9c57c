//! Turns the entries of the timeline, and the changes that a scan found, into marks.

use super::layout::{MarkRow, Space};
use crate::timeline_items::{Axis, Category, Item, Kind, format_occurred};
use evidence::time::{Micros, Window};
use ledger::id::{ActionId, AnyId};
use ledger::model::event::{EntryType, Occurred, Precision};
use ledger::model::state::State;
use ledger::rules::action_status::{ActionStatus, judge_action};
use ledger::rules::incident_start;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::text::{drop_citations, one_line};
use serde::{Deserialize, Serialize};

/// No axis is wide enough for more.
pub(super) const MAX_LABEL_CHARS: usize = 120;
/// Further lanes share the last row.
const MAX_LANES: usize = 16;
/// What a mark says if it rests on a retracted claim. The full warning would leave no room for its label.
pub(super) const RETRACTED_BASIS: &str = "Basis retracted";

#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// A point in time has the same start and end.
    pub period: Window,
    /// Whether it is an unknown instant within its period.
    pub is_between: bool,
    /// Plain text.
    pub label: String,
    /// An action's verdict, or a warning. May be empty.
    pub remark: String,
    /// Its time and kind in words, such as `10 Sep 13:18, impact`.
    pub origin: String,
    /// A CSS colour.
    pub colour: &'static str,
    /// Whether it was retracted or ruled out.
    pub is_struck: bool,
    pub target: Target,
}

impl Mark {
    /// Its start, or both bounds of an unknown instant, each as `format` writes it.
    pub fn format_time(&self, format: impl Fn(Micros) -> String) -> String {
        let Window { start, end } = self.period;
        if self.is_between {
            format!("Between {} and {}", format(start), format(end))
        } else {
            format(start)
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    Item(AnyId),
    /// The key of a [`FoundChange`].
    Found(String),
}

/// A change that a scan found, and that nobody has recorded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundChange {
    pub key: String,
    /// Plain text.
    pub title: String,
    pub at: Micros,
    /// Whether it may have happened before `at`.
    pub is_bound: bool,
}

/// Builds the rows of one axis.
pub struct Marks<'a> {
    state: &'a State,
    retractions: RetractionImpact,
    pub window: Window,
    pub order: Axis,
    pub space: Space,
    /// The entries that keep their labels when a row is crowded, as actions and triggers do.
    pub key_entries: Vec<AnyId>,
    /// The verdict of the action that is being measured, which replaces its stored one.
    pub live_verdict: Option<(ActionId, String)>,
}

#[derive(Clone, Copy)]
enum Source<'a> {
    Item(&'a Item),
    Found(&'a FoundChange),
}

/// Earlier kinds get their labels first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    Action,
    Key,
    Period,
    Recorded,
    Found,
    Retracted,
}

/// Whether an item says that somebody or something changed the system.
pub fn is_change(state: &State, item: &Item) -> bool {
    let category = Category::of(state, item.id, item.kind);
    item.is_in_trigger_lane()
        || matches!(category, Category::Typed(EntryType::Change | EntryType::Mitigation))
}

impl<'a> Marks<'a> {
    pub fn new(state: &'a State, window: Window, space: Space) -> Self {
        Self {
            state,
            retractions: RetractionImpact::of(state),
            window,
            order: Axis::Occurred,
            space,
            key_entries: Vec::new(),
            live_verdict: None,
        }
    }

    /// A row for each lane, in the order of their first items. `found` joins the changes.
    pub fn lay_out_lanes(&self, items: &[Item], found: &[FoundChange]) -> Vec<MarkRow> {
        let changes = EntryType::Change.label();
        let recorded = items.iter().map(|item| (item.lane.as_str(), Source::Item(item)));
        let mut lanes: Vec<(&str, Vec<Source<'_>>)> = Vec::new();
        for (name, source) in recorded.chain(found.iter().map(|one| (changes, Source::Found(one))))
        {
            let is_full = lanes.len() >= MAX_LANES;
            if let Some((_, sources)) = lanes.iter_mut().find(|(known, _)| *known == name) {
                sources.push(source);
            } else if let Some((last, sources)) = lanes.last_mut().filter(|_| is_full) {
                *last = "others";
                sources.push(source);
            } else {
                lanes.push((name, vec![source]));
            }
        }
        lanes.into_iter().map(|(name, sources)| self.lay_out_sources(name, sources)).collect()
    }

    pub fn lay_out_row(&self, name: &str, items: &[&Item], found: &[FoundChange]) -> MarkRow {
        let recorded = items.iter().copied().map(Source::Item);
        self.lay_out_sources(name, recorded.chain(found.iter().map(Source::Found)).collect())
    }

    /// The marks of `items`, the most important first, for a caller that lays them out later.
    pub fn list(state: &'a State, items: &[&Item]) -> Vec<Mark> {
        let marks = Self::new(state, Window::default(), Space::default());
        let mut sources: Vec<_> = items.iter().copied().map(Source::Item).collect();
        marks.sort(&mut sources);
        sources.into_iter().map(|source| marks.describe(source)).collect()
    }

    fn lay_out_sources(&self, name: &str, mut sources: Vec<Source<'_>>) -> MarkRow {
        self.sort(&mut sources);
        let periods: Vec<Window> = sources.iter().map(|source| self.find_period(*source)).collect();
        let describe = |position: usize| Some(self.describe(*sources.get(position)?));
        MarkRow::lay_out(name, &periods, describe, self.window, self.space)
    }

    /// Of actions, the newest matters most. Of the rest, those nearest to the onset do.
    fn sort(&self, sources: &mut [Source<'_>]) {
        let onset = incident_start(self.state);
        sources.sort_by_cached_key(|source| {
            let (importance, at) = (self.rate(*source), self.find_period(*source).start);
            let focus = if importance == Importance::Action { Micros(i64::MAX) } else { onset };
            (importance, at.0.abs_diff(focus.0))
        });
    }

    fn rate(&self, source: Source<'_>) -> Importance {
        let Source::Item(item) = source else { return Importance::Found };
        if item.fallen {
            Importance::Retracted
        } else if item.kind == Kind::Action {
            Importance::Action
        } else if item.is_in_trigger_lane() || self.key_entries.contains(&item.id) {
            Importance::Key
        } else if item.until.is_some() {
            Importance::Period
        } else {
            Importance::Recorded
        }
    }

    fn find_period(&self, source: Source<'_>) -> Window {
        let (start, end) = match source {
            Source::Item(item) => item.on(self.order),
            Source::Found(change) => (change.at, change.at),
        };
        Window { start, end }
    }

    fn describe(&self, source: Source<'_>) -> Mark {
        let period = self.find_period(source);
        match source {
            Source::Item(item) => self.describe_item(item, period),
            Source::Found(FoundChange { key, title, at, is_bound }) => Mark {
                period,
                is_between: false,
                label: title.clone(),
                remark: String::new(),
                origin: format!(
                    "{}{}, found by a scan",
                    if *is_bound { "by " } else { "" },
                    at.short()
                ),
                colour: Category::Typed(EntryType::Change).colour(),
                is_struck: false,
                target: Target::Found(key.clone()),
            },
        }
    }

    fn describe_item(&self, item: &Item, period: Window) -> Mark {
        let state = self.state;
        let category = Category::of(state, item.id, item.kind);
        // The title of a trigger's finding would not say that it is the trigger.
        let title = state.timeline_title(item.id).filter(|_| !item.is_trigger());
        let label = title.map_or_else(
            || drop_citations(&one_line(&item.text, MAX_LABEL_CHARS)),
            std::borrow::Cow::into_owned,
        );
        let is_period = period.end > period.start;
        let occurred = Occurred {
            at: period.start,
            until: (is_period && !item.open).then_some(period.end),
            open: is_period && item.open,
            precision: item.precision,
        };
        let mut origin =
            format!("{}, {}", format_occurred(state, occurred), category.label().to_lowercase());
        origin.extend(item.id.is_shown().then(|| format!(" {}", item.id)));
        origin.extend(item.fallen.then_some(", retracted"));
        let warning = self.retractions.for_item(item.id).map(|_| RETRACTED_BASIS.to_owned());
        let remarks = self.name_verdict(item.id).into_iter().chain(warning);
        Mark {
            period,
            is_between: is_period && item.precision == Precision::Between,
            label,
            remark: remarks.filter(|_| !item.fallen).collect::<Vec<_>>().join(", "),
            origin,
            colour: category.colour(),
            is_struck: item.fallen,
            target: Target::Item(item.id),
        }
    }

    fn name_verdict(&self, id: AnyId) -> Option<String> {
        let AnyId::ActionId(id) = id else { return None };
        if let Some((_, verdict)) = self.live_verdict.as_ref().filter(|(live, _)| *live == id) {
            return Some(verdict.clone());
        }
        let verdict = judge_action(self.state, self.state.actions.get(&id)?);
        (verdict.choose_shown_status() != ActionStatus::NotMeasured).then(|| verdict.name())
    }
}
