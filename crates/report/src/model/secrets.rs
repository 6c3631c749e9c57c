//! Finds likely secrets in the texts that people wrote for a report. Their words are never changed,
//! so the preview warns of them instead.

use super::{Content, Report};
use evidence::secrets::{Masker, mask};
use views::proof::ProofRequest;

impl Report {
    /// One phrase for each place, such as `a password in a URL, under “Timeline”`. None of them
    /// repeats the secret.
    pub(crate) fn describe_secrets(&self) -> Vec<String> {
        let mut found = Vec::new();
        let mut check = |text: &str, place: &str| {
            if let Some(kind) = Masker::default().classify(text) {
                let phrase = format!("{}, {place}", kind.describe());
                if !found.contains(&phrase) {
                    found.push(phrase);
                }
            }
        };
        check(&self.title, "in the title");
        for section in &self.sections {
            check(&section.heading, "in a heading");
            let place = match section.heading.as_str() {
                "" => "in the summary".to_owned(),
                heading => format!("under “{}”", mask(heading)),
            };
            for content in &section.content {
                let Content::Summary(rows) = content else { continue };
                rows.iter().for_each(|row| check(&row.label, "in a heading"));
            }
            for proof in section.proofs() {
                let ProofRequest::Figure(request) = &proof.request else { continue };
                check(&request.figure.join_typed_texts(), "in a caption");
            }
            section.texts().for_each(|text| check(&text.0, &place));
        }
        for reference in &self.references {
            let place = format!("in the title or query of {}", reference.evidence);
            check(&reference.title, &place);
            check(&reference.query, &place);
        }
        found
    }
}
