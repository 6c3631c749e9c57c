//! An incident's slug is derived from its first title, so redacting that title also changes the
//! slug.

use super::{REDACTION_FAILED, Redactor};
use core_services::failed;
use core_services::requests::refusal::refuse;
use evidence::secrets::mask;
use ledger::id::{LedgerId, Slug, slug_of};
use ledger::model::event::{Event, IncidentEvent};
use ledger::replay::apply::Content;
use ledger_format::decode;
use ledger_format::redaction::Secret;
use service_types::error::ApiError;

impl Redactor {
    /// Renames the incident if any part of `text` went into its slug.
    pub(super) async fn redact_slug(&self, ledger: &LedgerId, text: &str) -> Result<(), ApiError> {
        let first = self.store.read_after(ledger, 0, 1).await.map_err(failed)?;
        let Some(Content::Event(Event::Incident(IncidentEvent::Opened { title, .. }))) =
            first.first().map(|record| decode::<Event>(record).event)
        else {
            return Ok(());
        };
        let Some(base) = replacement_slug(&self.incidents.find_slug(ledger).await?.0, &title, text)
        else {
            return Ok(());
        };
        for number in 1..1000 {
            let slug = Slug(if number == 1 { base.clone() } else { format!("{base}-{number}") });
            if self.store.rename_ledger(ledger, &slug).await.map_err(failed)? {
                return Ok(());
            }
        }
        Err(refuse(
            REDACTION_FAILED,
            "the incident's URL contains the text and could not be changed",
            "Redact a longer part of the title.",
        ))
    }
}

fn replacement_slug(current: &str, title: &str, text: &str) -> Option<String> {
    let redacted = Secret::new(text, Vec::new()).replace(title)?;
    let after = slug_of(&mask(&redacted));
    // A stored slug may be derived from the unmasked title.
    let is_affected = [slug_of(&mask(title)), slug_of(title)]
        .iter()
        .any(|before| *before != after && current.starts_with(before));
    (!slug_of(text).is_empty() && is_affected).then_some(after)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_removed_whatever_its_case_and_punctuation() {
        assert_eq!(
            replacement_slug("leak-of-hunter2-pass-2", "Leak of Hunter2_Pass", "Hunter2_Pass")
                .unwrap(),
            "leak-of-redacted"
        );
    }

    #[test]
    fn a_secret_that_the_slug_truncates_is_removed() {
        let secret = "x".repeat(80);
        assert_eq!(
            replacement_slug(&format!("key-{}", "x".repeat(56)), &format!("Key {secret}"), &secret)
                .unwrap(),
            "key-redacted"
        );
    }

    #[test]
    fn a_slug_without_the_secret_is_kept() {
        assert_eq!(replacement_slug("outage", "Outage", "hunter2"), None);
        assert_eq!(replacement_slug("outage", "Outage", ""), None);
        assert_eq!(replacement_slug("leak-of", "Leak of пароль", "пароль"), None);
        assert_eq!(replacement_slug("chosen-at-import", "Leak of hunter2", "hunter2"), None);
    }
}
