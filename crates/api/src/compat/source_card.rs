//! Fits a [`SourceDescription`] into the released, closed [`SourceCard`], and reads it back. No other
//! module knows this encoding.
//!
//! The notes, the activity, a simulation, a limit to groups and each unsupported language are rows of `policy`. A
//! connector that `SourceKind` cannot name is encoded in `time_field`, by [`Descriptor::encode`].

use crate::records::{SourceCard, SourceDescription};
use evidence::query::connector::Descriptor;

/// The label of the long work that a source is busy with.
pub const ACTIVITY: &str = "activity";
/// The label of a language that the source's server does not accept.
pub const UNSUPPORTED: &str = "unsupported";
/// The label of the notes in its configuration.
pub const NOTES: &str = "notes";
/// The label of the row that only a simulated source has.
const SIMULATED: &str = "simulated";
/// The label of the row that only a source for certain groups has.
const LIMITED_TO_GROUPS: &str = "limited to groups";

impl From<SourceDescription> for SourceCard {
    fn from(source: SourceDescription) -> Self {
        let mut connector = source.descriptor().clone();
        connector.languages.extend_from_slice(source.list_unsupported());
        let (kind, encoded) = connector.encode();
        let unsupported: Vec<(String, String)> = (source.list_unsupported().iter())
            .map(|language| (UNSUPPORTED.to_owned(), language.label.clone()))
            .collect();
        let mut policy: Vec<_> =
            source.notes.map(|notes| (NOTES.to_owned(), notes)).into_iter().collect();
        policy.extend(source.limits);
        policy.extend(unsupported);
        policy.extend(source.activity.map(|activity| (ACTIVITY.to_owned(), activity)));
        policy.extend(source.simulated.then(|| (SIMULATED.to_owned(), "yes".to_owned())));
        policy.extend(
            source.is_limited_to_groups.then(|| (LIMITED_TO_GROUPS.to_owned(), "yes".to_owned())),
        );
        Self {
            name: source.name,
            kind,
            build: source.build,
            recording: source.recording,
            index: source.index,
            time_field: if encoded.is_empty() { source.time_field } else { encoded },
            policy,
            max_points: source.max_points,
            health: source.health,
            line: source.queue,
        }
    }
}

impl SourceCard {
    pub fn describe(&self) -> SourceDescription {
        let connector = Descriptor::decode(self.kind, &self.time_field);
        let time_field = if connector.has_documents() { self.time_field.as_str() } else { "" };
        let mut source =
            SourceDescription::new(&self.name, connector, |language| self.accepts(&language.label));
        source.build.clone_from(&self.build);
        source.recording = self.recording;
        source.index.clone_from(&self.index);
        source.time_field = time_field.to_owned();
        source.max_points = self.max_points;
        source.health = self.health.clone();
        source.queue.clone_from(&self.line);
        for (label, text) in &self.policy {
            match label.as_str() {
                NOTES => source.notes = Some(text.clone()),
                ACTIVITY => source.activity = Some(text.clone()),
                SIMULATED => source.simulated = true,
                LIMITED_TO_GROUPS => source.is_limited_to_groups = true,
                UNSUPPORTED => {}
                _ => source.limits.push((label.clone(), text.clone())),
            }
        }
        source
    }

    /// Only the [`SourceDescription::descriptor`], for pages that choose a source by what it can do.
    pub fn descriptor(&self) -> Descriptor {
        let mut descriptor = Descriptor::decode(self.kind, &self.time_field);
        descriptor.languages.retain(|language| self.accepts(&language.label));
        descriptor
    }

    /// Only [`SourceDescription::simulated`], for pages that choose among sources.
    pub fn is_simulated(&self) -> bool {
        self.find_row(SIMULATED).is_some()
    }

    #[doc(hidden)]
    pub fn find_notes(&self) -> Option<&str> {
        self.find_row(NOTES)
    }

    #[doc(hidden)]
    pub fn find_activity(&self) -> Option<&str> {
        self.find_row(ACTIVITY)
    }

    fn find_row(&self, wanted: &str) -> Option<&str> {
        self.policy.iter().find(|(label, _)| label == wanted).map(|(_, text)| text.as_str())
    }

    fn accepts(&self, language: &str) -> bool {
        !self.policy.iter().any(|(label, text)| label == UNSUPPORTED && text == language)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::query::SourceKind;
    use evidence::query::connector::Language;

    #[test]
    fn a_card_keeps_its_released_rows_and_gives_the_description_back() {
        let mut source =
            SourceDescription::new("logs", Descriptor::search(), |language| language.key != "esql");
        source.time_field = "@timestamp".to_owned();
        source.limits = vec![("time limit".to_owned(), "30 s".to_owned())];
        source.notes = Some("Kept for a week.".to_owned());
        source.activity = Some("Starting".to_owned());
        let card = SourceCard::from(source.clone());
        let rows: Vec<_> = card.policy.iter().map(|(label, text)| (&**label, &**text)).collect();
        let expected = [
            ("notes", "Kept for a week."),
            ("time limit", "30 s"),
            ("unsupported", "ES|QL"),
            ("activity", "Starting"),
        ];
        assert_eq!(rows, expected);
        assert_eq!((card.kind, card.time_field.as_str()), (SourceKind::Search, "@timestamp"));
        assert_eq!(card.describe(), source);
        assert_eq!(card.descriptor(), *source.descriptor());
    }

    #[test]
    fn the_encoding_of_a_connector_is_not_taken_for_a_time_field() {
        let notebook = Descriptor::new("notebook", vec![Language::new("words", "Words", "disk")]);
        let source = SourceDescription::new("notes", notebook, |_| true);
        assert_eq!(SourceCard::from(source.clone()).describe(), source);
    }
}
