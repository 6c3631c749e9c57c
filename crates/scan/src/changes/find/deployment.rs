//! Finds the revision that a stack trace comes from, among the deploys that scans have found.

use evidence::time::Micros;
use service_types::changes::Event;
use service_types::files::Deployment;
use std::collections::BTreeSet;

/// The revision at `at` of the service in the first of `clues` that names exactly one.
pub fn find_deployment(changes: &[Event], clues: &[String], at: Micros) -> Option<Deployment> {
    let mut deploys: Vec<_> =
        changes.iter().filter_map(|change| Some((change, change.find_revisions()?))).collect();
    let services: BTreeSet<&str> = deploys.iter().map(|(change, _)| &*change.subject).collect();
    let service = clues.iter().find_map(|clue| {
        let words = mark_words(clue);
        let mut named = services.iter().filter(|service| words.contains(&mark_words(service)));
        named.next().filter(|_| named.next().is_none()).map(|service| (*service).to_owned())
    })?;
    deploys.retain(|(change, _)| change.subject == service);
    deploys.sort_by_key(|(change, _)| change.at);
    let latest = deploys.iter().rfind(|(change, _)| change.at <= at).map(|(_, (_, after))| after);
    let revision = latest.or(deploys.first().map(|(_, (before, _))| before))?.clone();
    Some(Deployment { service, revision })
}

/// Puts a space on both sides of every word, in place of punctuation.
fn mark_words(text: &str) -> String {
    format!(" {} ", text.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), " "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use service_types::changes::EventKind;

    #[test]
    fn the_named_service_has_the_revision_of_its_last_deploy() {
        let deploy = |at, service: &str, before: &str, after: &str| Event {
            kind: EventKind::Deploy,
            at: Micros(at),
            subject: service.to_owned(),
            before: before.to_owned(),
            after: after.to_owned(),
            ..Event::default()
        };
        let changes = [
            deploy(20, "cart", "2", "3"),
            deploy(10, "cart", "1", "2"),
            deploy(10, "pay", "7", "8"),
        ];
        let find = |title: &str, paths: &str, at| {
            let found = find_deployment(&changes, &[title.into(), paths.into()], Micros(at));
            found.map(|found| found.revision).unwrap_or_default()
        };
        assert_eq!(
            [5, 15, 25].map(|at| find("", "a/cart/B.java", at)),
            ["cart@1", "cart@2", "cart@3"]
        );
        assert_eq!(find("pay-1.txt", "a/cart/B.java", 15), "pay@8");
        assert_eq!(find("payload.txt", "a/cart/B.java a/pay/C.java", 15), "");
    }
}
