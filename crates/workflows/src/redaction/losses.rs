//! Says in words what a redaction erases.

use evidence::display::format_count;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::state::{Action, Finding, Published, Stamp, State};
use service_types::records::RedactionScope;
use std::collections::BTreeSet;

/// Each loss is a clause that continues "This redaction". None quotes the incident, because a browser
/// without JavaScript gets them in a URL. `named` is the evidence that is redacted whole.
pub(super) fn list_losses(
    state: &State,
    scope: &RedactionScope,
    named: Option<EvidenceId>,
) -> Vec<String> {
    let is_whole = named.is_some_and(|id| scope.evidence.contains(&id));
    let others: Vec<_> = scope.evidence.iter().filter(|id| Some(**id) != named).collect();
    let deletion = if is_whole {
        format!(
            "also deletes {}, such as its reruns and what was computed from them:",
            format_count(others.len(), "other result")
        )
    } else {
        "deletes the stored data of".to_owned()
    };
    let actions = state.actions.values().filter(|action| loses_measurement(action, scope));
    let findings = state.findings.values().filter(|finding| loses_evidence(finding, scope));
    let versions = state.published.iter().filter(|version| may_change(state, version, scope));
    let linked = scope.linked.incidents.len() + scope.linked.hidden;
    let losses = [
        name_all("deletes the stored data of", named.filter(|_| is_whole)),
        name_all(&deletion, others),
        name_all("removes the chart behind the verdict on", actions.map(|action| action.id)),
        name_all("removes evidence behind", findings.map(|finding| finding.id)),
        (!scope.evidence.is_empty()).then(|| {
            "removes every chart, table and excerpt of that data, also from the post-mortem"
                .to_owned()
        }),
        name_all(
            "erases the same from the text and figures of published",
            versions.map(|published| format!("version {}", published.version)),
        ),
        describe_events(state, scope),
        (linked > 0)
            .then(|| format!("erases the copies in {}", format_count(linked, "linked incident"))),
    ];
    losses.into_iter().flatten().collect()
}

/// `None` if there are no `items`.
fn name_all(start: &str, items: impl IntoIterator<Item = impl ToString>) -> Option<String> {
    let names: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    (!names.is_empty()).then(|| format!("{start} {}", names.join(", ")))
}

fn loses_measurement(action: &Action, scope: &RedactionScope) -> bool {
    action.measured.as_ref().is_some_and(|(_, before, after)| {
        scope.evidence.contains(&before.evidence) || scope.evidence.contains(&after.evidence)
    })
}

fn loses_evidence(finding: &Finding, scope: &RedactionScope) -> bool {
    let is_deleted =
        |id: AnyId| matches!(id, AnyId::EvidenceId(id) if scope.evidence.contains(&id));
    finding.cites.iter().any(|cite| is_deleted(cite.id))
}

/// A version can hold anything that was recorded before it.
fn may_change(state: &State, version: &Published, scope: &RedactionScope) -> bool {
    let deleted = scope.evidence.iter().filter_map(|id| state.evidence.get(id));
    let mut changed = deleted.map(|record| record.recorded.seq).chain(scope.events.iter().copied());
    changed.any(|seq| seq <= version.upto)
}

/// Counts the rewritten events, and names those that people see as items or settings.
fn describe_events(state: &State, scope: &RedactionScope) -> Option<String> {
    let events: BTreeSet<u64> = scope.events.iter().copied().collect();
    let is_changed = |stamp: &Stamp| events.contains(&stamp.seq);
    let findings = state.findings.values().filter(|finding| is_changed(&finding.recorded));
    let mut parts: Vec<String> = findings.map(|finding| finding.id.to_string()).collect();
    let notes = (state.paragraphs.values())
        .filter(|paragraph| paragraph.versions.iter().any(|version| is_changed(&version.stamp)));
    let entries = state.moments.values().filter(|entry| is_changed(&entry.recorded));
    for (count, noun) in [(notes.count(), "note"), (entries.count(), "timeline entry")] {
        parts.extend((count > 0).then(|| format_count(count, noun)));
    }
    let writes = state.field_writes.of_incident().chain(state.field_writes.of_all_items());
    let changed = writes.filter(|write| is_changed(&write.stamp));
    parts.extend(changed.map(|write| write.label.to_string()).collect::<BTreeSet<_>>());
    let summary = format!("erases text from {}", format_count(events.len(), "event"));
    (!events.is_empty())
        .then(|| name_all(&format!("{summary}, including:"), parts).unwrap_or(summary))
}
