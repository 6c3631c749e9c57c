//! Names what each past alert is about, so that different alerts of one rule do not read alike.

use super::episodes::Firing;
use evidence::display::shorten;
use evidence::telemetry::name_subject;
use scan::changes::AlertLocation;
use sources::alert_history::{AlertHistory, AlertLabels, name_rule};
use std::collections::{BTreeMap, BTreeSet};

pub(super) const MAX_NAME_CHARS: usize = 120;
const MAX_TELLING_LABELS: usize = 2;

#[derive(Default)]
pub(super) struct Subjects<'a> {
    /// For each rule, the labels in which its alerts differ.
    varying: BTreeMap<&'a str, BTreeSet<&'a str>>,
    /// For each usual subject, the labels and values of all places in which it has had an alert.
    places: BTreeMap<String, BTreeSet<(&'a str, &'a str)>>,
}

impl<'a> Subjects<'a> {
    /// The locations are in the order of the history's alerts.
    pub fn new(history: &'a AlertHistory, locations: &[AlertLocation<'a>]) -> Self {
        let (mut examples, mut subjects) = (BTreeMap::new(), Self::default());
        for (labels, location) in history.alerts.keys().zip(locations) {
            let example: &AlertLabels = examples.entry(name_rule(labels)).or_insert(labels);
            let differs = |name: &&String| labels.get(*name) != example.get(*name);
            let names = labels.keys().filter(differs).map(String::as_str);
            subjects.varying.entry(name_rule(labels)).or_default().extend(names);
            if let Some(usual) = name_usual_subject(labels) {
                subjects.places.entry(usual).or_default().extend(location.list_places());
            }
        }
        subjects
    }

    /// If the usual subject is the same for all alerts of the rule, it adds what tells them apart. It adds
    /// a place if that is not production, or if the same subject exists in another one.
    pub fn name(&self, firing: &Firing<'_>) -> String {
        let usual = name_usual_subject(firing.labels);
        let varying = self.varying.get(firing.rule()).into_iter().flatten();
        let varying: Vec<_> =
            varying.filter_map(|name| firing.labels.get_key_value(*name)).collect();
        let is_telling = |usual: &String| varying.iter().any(|(_, value)| usual.contains(*value));
        let mut parts = Vec::new();
        if !usual.as_ref().is_some_and(is_telling) {
            let telling = varying.iter().take(MAX_TELLING_LABELS);
            parts.extend(telling.map(|(name, value)| format!("{name} {value}")));
        }
        let twin = usual.as_ref().and_then(|usual| self.find_telling_place(usual, firing.location));
        let place = firing.location.find_other_stage().or(twin);
        parts.extend(usual);
        let place = place.map(|(label, value)| format!("{label} {value}"));
        if let Some(place) =
            place.filter(|place| !parts.iter().any(|part| part.ends_with(place.as_str())))
        {
            parts.insert(0, place);
        }
        shorten(&parts.join(", "), MAX_NAME_CHARS)
    }

    fn find_telling_place<'b>(
        &self,
        subject: &str,
        location: &AlertLocation<'b>,
    ) -> Option<(&'b str, &'b str)> {
        let known = self.places.get(subject)?;
        let has_other_value = |(label, own): &(&str, &str)| {
            known.iter().any(|(name, value)| name == label && value != own)
        };
        location.list_places().find(has_other_value)
    }
}

fn name_usual_subject(labels: &AlertLabels) -> Option<String> {
    name_subject(&labels.clone().into_iter().collect::<Vec<_>>())
}
