//! Labels the changes that belong to a resolved incident, and folds those that touch nothing now.
//!
//! A change belongs to an incident if it is its recorded trigger, or if it happened to one of its
//! services while it lasted. So does a deploy that was rolled back in that time, or a Kafka setting that
//! was set again.
//!
//! For example, `mail` was deployed, failed and was rolled back. When `search` fails an hour later,
//! both changes are folded.
//!
//! This is done for each viewer as the leads are read, so a private incident leaves no trace in another.

use super::Analyses;
use super::leads::Leads;
use core_services::failed;
use core_services::incidents::alert_facts::SENDER_LABEL;
use core_services::incidents::listing::Summary;
use evidence::telemetry::is_usual_place_label;
use evidence::time::{Micros, Window};
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::rules::steps::trigger::{Trigger, list_triggers};
use ledger::text::one_line;
use serde_json::Value;
use service_types::changes::{
    Answer, ChangedSetting, Event, EventKind, OrderOfEvents, ResolvedIncident,
};
use service_types::error::ApiError;
use services::caller::Session;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A scan looks this far back for deploys.
const LOOKBACK_SECS: i64 = 86_400;
/// Each has to be loaded, and only the latest changes are listed.
const MAX_INCIDENTS: usize = 5;
/// People give the time of a trigger to the minute.
const TRIGGER_SECS: i64 = 60;
/// The label shares a line with its change.
const MAX_TITLE_CHARS: usize = 60;

/// An incident that was over when another began.
struct Earlier {
    slug: Slug,
    title: String,
    lasted: Window,
    triggers: Vec<Trigger>,
    /// The names in its labels, its actions and its list of leads.
    names: BTreeSet<String>,
}

/// A listed change, with what is known about its object.
#[derive(Clone, Copy)]
struct Change<'a> {
    event: &'a Event,
    setting: Option<&'a ChangedSetting>,
}

impl<'a> Change<'a> {
    fn of(answer: &'a Answer) -> Option<Self> {
        Some(Self { event: answer.change.as_ref()?, setting: answer.setting.as_ref() })
    }
}

impl Analyses {
    /// The latest incidents that the viewer may see and that ended before this one began, in the
    /// same environment. It reads only the cached summaries, so it is cheap enough for every poll.
    pub(crate) fn list_resolved_before(
        &self,
        session: &Session,
        state: &State,
    ) -> Vec<Arc<Summary>> {
        let Some((incident, began)) = state.incident.as_ref().zip(find_start(state)) else {
            return Vec::new();
        };
        let mut earlier = self.summaries.select(|other| {
            other.ended().is_some_and(|ended| ended >= began.plus_secs(-LOOKBACK_SECS))
                && other.row.onset.or(other.alerts.first_fired).is_some_and(|start| start < began)
                && !(state.is_drill() || other.is_drill)
                && !other.alerts.is_closed_by_inquest
                && other.alerts.transfers.find_merge().is_none()
                && !is_elsewhere(&incident.labels, &other.labels)
        });
        earlier.retain(|other| self.access.is_visible(session, &other.row.slug, &other.audience));
        earlier.sort_by_key(|other| Reverse((other.row.opened, other.ledger.0.clone())));
        earlier.truncate(MAX_INCIDENTS);
        earlier
    }

    /// Returns whether any change got a label.
    pub(crate) async fn explain_changes(
        &self,
        session: &Session,
        state: &State,
        order: &mut OrderOfEvents,
    ) -> Result<bool, ApiError> {
        if order.changed.is_empty() {
            return Ok(false);
        }
        // Listing brings the summaries up to date.
        self.access.list_summaries(session).await?;
        let mut incidents = Vec::new();
        for summary in self.list_resolved_before(session, state) {
            // It may have been deleted or hidden since it was listed.
            if let Ok((_, other)) = self.access.authorize_incident(session, &summary.row.slug).await
            {
                incidents.extend(Earlier::new(&summary, &other));
            }
        }
        incidents.retain(|earlier| Some(earlier.lasted.end) <= find_start(state));
        let changes: Vec<Change<'_>> = order.changed.iter().filter_map(Change::of).collect();
        let explain = |answer| {
            let change = Change::of(answer)?;
            incidents.iter().find_map(|earlier| earlier.explain(change, &changes))
        };
        let labels: Vec<_> = order.changed.iter().map(explain).collect();
        for (answer, label) in order.changed.iter_mut().zip(labels) {
            answer.resolved_incident = label;
        }
        let has_label = order.changed.iter().any(|answer| answer.resolved_incident.is_some());
        fold_untouched(order, state);
        Ok(has_label)
    }

    /// Like [`explain_changes`](Self::explain_changes), for the JSON of "What changed".
    pub(crate) async fn explain_changes_in(
        &self,
        session: &Session,
        state: &State,
        details: &mut String,
    ) -> Result<(), ApiError> {
        #[derive(serde::Deserialize)]
        struct Ordered {
            order: OrderOfEvents,
        }
        // The review of a scan has no list of leads.
        let Ok(Ordered { mut order }) = serde_json::from_str(details) else { return Ok(()) };
        if self.explain_changes(session, state, &mut order).await? {
            let mut fields: serde_json::Map<String, Value> =
                serde_json::from_str(details).map_err(failed)?;
            fields.insert("order".to_owned(), serde_json::to_value(order).map_err(failed)?);
            *details = Value::Object(fields).to_string();
        }
        Ok(())
    }
}

impl Earlier {
    fn new(summary: &Summary, state: &State) -> Option<Self> {
        // People often resolve an incident long after its alerts have cleared.
        let end = summary.ended().into_iter().chain(state.find_all_resolved()).min()?;
        let order = Leads::of(state).map(Leads::into_order).unwrap_or_default();
        let mut names = list_affected(&order, state);
        names.extend(order.changed.into_iter().map(|answer| answer.service));
        let done = state.actions.values().filter(|action| action.done.is_some());
        names.extend(done.flat_map(|action| split_names(&action.text)));
        Some(Self {
            slug: summary.row.slug.clone(),
            title: one_line(&summary.row.title, MAX_TITLE_CHARS),
            lasted: Window { start: find_start(state)?, end },
            triggers: list_triggers(state),
            names,
        })
    }

    fn explain(&self, change: Change<'_>, changes: &[Change<'_>]) -> Option<ResolvedIncident> {
        let replaces = |other: &Change<'_>| {
            self.includes(*other)
                && (other.event.is_rollback([change.event]) || sets_again(*other, change))
        };
        let relation = if self.triggers.iter().any(|trigger| is_trigger(change, trigger)) {
            "Trigger of"
        } else if self.includes(change) {
            "During"
        } else if changes.iter().any(replaces) {
            "Replaced in"
        } else {
            return None;
        };
        let label = format!("{relation} the resolved incident “{}”", self.title);
        Some(ResolvedIncident::new(self.slug.clone(), label))
    }

    fn includes(&self, change: Change<'_>) -> bool {
        (self.lasted.start..=self.lasted.end).contains(&change.event.at)
            && touches(change, &self.names)
    }
}

fn find_start(state: &State) -> Option<Micros> {
    ledger::rules::onset(state).or_else(|| state.find_first_firing())
}

fn sets_again(later: Change<'_>, earlier: Change<'_>) -> bool {
    later.event.subject == earlier.event.subject
        && later.event.at > earlier.event.at
        && later.setting == earlier.setting
        && earlier.setting.is_some_and(|setting| !setting.name.is_empty())
}

fn is_trigger(change: Change<'_>, trigger: &Trigger) -> bool {
    (change.event.at.secs() - trigger.at.secs()).abs()
        <= TRIGGER_SECS + change.event.uncertainty_secs
        && touches(change, &split_names(&trigger.label).collect())
}

/// Nothing is folded while it is unknown what fails.
fn fold_untouched(order: &mut OrderOfEvents, state: &State) {
    if order.has_only_changes() {
        return;
    }
    let affected = list_affected(order, state);
    // Some stored leads do not say which topic a setting was about.
    let is_untouched = |change: Change<'_>| {
        let has_object = change.event.kind != EventKind::Setting || change.setting.is_some();
        has_object && !touches(change, &affected)
    };
    let is_settled = |answer: &mut Answer| {
        answer.resolved_incident.is_some()
            && !answer.precedes_origin()
            && Change::of(answer).is_some_and(is_untouched)
    };
    order.folded = order.changed.extract_if(.., is_settled).collect();
}

/// The names of what moved or fails, and the values of the incident's labels.
fn list_affected(order: &OrderOfEvents, state: &State) -> BTreeSet<String> {
    let answers = order.list_answers().filter(|answer| answer.change.is_none());
    let texts = answers.flat_map(|answer| answer.objects.iter().chain([&answer.service]));
    let mut names: BTreeSet<_> = texts.flat_map(|text| split_names(text)).collect();
    names.extend(state.incident.iter().flat_map(|incident| incident.labels.values().cloned()));
    let alert_labels = state.alert().and_then(|alert| alert.labels).unwrap_or_default();
    names.extend(alert_labels.into_iter().map(|(_, value)| value));
    names
}

/// Whether one of the names is the change's service or object, or a numbered member of that, such as
/// the pod or partition `mail-2`.
fn touches(change: Change<'_>, names: &BTreeSet<String>) -> bool {
    let is_named = |own: &str| {
        let mut endings = names.iter().filter_map(|name| name.strip_prefix(own));
        own.contains(char::is_alphabetic)
            && endings.any(|ending| !ending.contains(char::is_alphabetic))
    };
    is_named(&change.event.subject)
        || change.setting.is_some_and(|setting| is_named(&setting.object))
}

fn split_names(text: &str) -> impl Iterator<Item = String> {
    text.split_whitespace()
        .map(|word| word.trim_matches(|letter: char| !letter.is_alphanumeric()).to_owned())
}

/// Whether the labels of two incidents name different environments.
pub(crate) fn is_elsewhere(
    own: &BTreeMap<String, String>,
    other: &BTreeMap<String, String>,
) -> bool {
    own.iter().any(|(name, value)| {
        (name == SENDER_LABEL || is_usual_place_label(name))
            && other.get(name).is_some_and(|theirs| theirs != value)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Its title names another topic, which must not matter.
    fn build_setting(object: &str, name: &str, secs: i64) -> Answer {
        let mut setting = ChangedSetting::default();
        (setting.object, setting.name) = (object.to_owned(), name.to_owned());
        Answer {
            setting: Some(setting),
            change: Some(Event {
                kind: EventKind::Setting,
                at: Micros::from_secs(secs),
                subject: "kafka".to_owned(),
                title: "Topic other: segment.ms set to 5".to_owned(),
                ..Event::default()
            }),
            ..Answer::default()
        }
    }

    #[test]
    fn a_setting_touches_its_topic_whatever_its_title_says() {
        let answer = build_setting("mail", "retention.ms", 0);
        let touches_name =
            |name: &str| touches(Change::of(&answer).unwrap(), &[name.into()].into());
        assert_eq!(
            ["mail", "mail-2", "mailer", "other"].map(touches_name),
            [true, true, false, false]
        );
    }

    #[test]
    fn only_the_same_setting_of_the_same_object_is_set_again() {
        let replaces = |later: Answer, earlier: Answer| {
            sets_again(Change::of(&later).unwrap(), Change::of(&earlier).unwrap())
        };
        let earlier = || build_setting("mail", "retention.ms", 0);
        assert!(replaces(build_setting("mail", "retention.ms", 60), earlier()));
        assert!(!replaces(build_setting("mail", "segment.ms", 60), earlier()));
        assert!(!replaces(build_setting("logs", "retention.ms", 60), earlier()));
        assert!(!replaces(build_setting("mail", "", 60), build_setting("mail", "", 0)));
    }
}
