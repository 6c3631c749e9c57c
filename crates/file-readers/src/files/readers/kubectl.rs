//! Pods, events and the status of other objects, from `kubectl describe`, `kubectl get` and MCP
//! tools, as text, JSON or YAML.

mod merge;
mod objects;
mod pod;
mod pod_table;
mod reply;
mod resource;
mod rows;
mod text;
mod yaml;

pub(super) use objects::is_yaml;
pub use pod_table::PodTable;
pub use reply::read_kubernetes_reply;

use super::{Marks, Reader};
use crate::files::report::{Content, Present, Section, build_table, row};
use crate::input::text::{copy_field, starts_with_any};
use crate::input::{Input, Sample};
use evidence::display::{format_count, shorten};
use evidence::logs::entries::Entry;
use evidence::reading::Table;
use evidence::time::Micros;
use pod::{Container, Pod, Termination};
use resource::Resource;
use serde::Serialize;
use std::io;
use std::mem::take;

const MAX_ITEMS: usize = 100_000;
/// Twice what the API allows for the note of an event.
const MAX_MESSAGE_CHARS: usize = 2_048;
const AGES_WARNING: &str = "Times are approximate: kubectl prints rounded ages, which are counted \
                            back from the capture time, or else from the upload.";

pub const READER: Reader = Reader {
    has_entries: true,
    marks: Some(Marks::new(is_start)),
    ..Reader::new("kubectl", "Kubernetes objects and events", detect, read)
};

#[derive(Debug, Default, Serialize)]
struct Objects {
    /// What is broken now comes first, as in `resources`.
    pods: Vec<Pod>,
    /// Parts of descriptions that do not say which of the pods they are about.
    excerpts: Vec<Pod>,
    resources: Vec<Resource>,
    /// The oldest comes first.
    events: Vec<Event>,
    /// Whether the output is a list or a table, rather than single objects or descriptions.
    #[serde(skip)]
    is_list: bool,
    /// Whether the list continues on another page.
    #[serde(skip)]
    has_more: bool,
}

/// A time, and the line that states it. In JSON and YAML, times are numbered instead.
#[derive(Clone, Copy, Debug, Serialize)]
struct Seen {
    #[serde(serialize_with = "serialize_time")]
    at: Micros,
    /// Whether it was resolved from an age.
    approximate: bool,
    #[serde(skip)]
    position: u32,
}

#[derive(Debug, Default, Serialize)]
struct Event {
    last_seen: Option<Seen>,
    warning: bool,
    reason: String,
    namespace: Option<String>,
    object: String,
    /// `None` if the output omits it.
    count: Option<u32>,
    message: String,
    line: Option<u32>,
}

fn serialize_time<S: serde::Serializer>(at: &Micros, serializer: S) -> Result<S::Ok, S::Error> {
    at.rfc3339().serialize(serializer)
}

fn copy_message(text: &str) -> String {
    shorten(text.trim(), MAX_MESSAGE_CHARS)
}

fn qualify_name(namespace: Option<&str>, name: &str) -> String {
    namespace.map_or_else(|| name.to_owned(), |namespace| format!("{namespace}/{name}"))
}

fn is_start(content: &str) -> bool {
    text::is_header(content) || starts_with_any(content, &["Name:  ", "Name:\t"])
}

fn detect(sample: &Sample<'_>) -> bool {
    objects::detect(sample) || text::detect(sample)
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let found = read_objects(input)?;
    if found.has_more {
        input.warn("The list continues on another page.");
    }
    if found.has_ages() {
        input.warn(AGES_WARNING);
    }
    Ok((found.count() > 0).then(|| Content::new(found)))
}

fn read_objects(input: &mut Input<'_>) -> io::Result<Objects> {
    let is_structured = objects::detect(&input.sample());
    let mut found = if is_structured { objects::read(input)? } else { text::read(input)? };
    found.pods.iter_mut().for_each(Pod::add_up_containers);
    (found.pods, found.excerpts) = merge::merge_pods(take(&mut found.pods));
    found.pods.sort_by_key(Pod::rank);
    resource::sort(&mut found.resources);
    found.events.sort_by_key(|event| event.last_seen.map(|seen| seen.at));
    Ok(found)
}

impl Objects {
    fn count(&self) -> usize {
        self.pods.len() + self.resources.len() + self.events.len()
    }

    fn has_ages(&self) -> bool {
        self.list_times().any(|(seen, ..)| seen.approximate)
    }

    /// Everything that has a time, with its subject and a description.
    fn list_times(&self) -> impl Iterator<Item = (Seen, &str, String)> {
        let events = self.events.iter().filter_map(|event| {
            let count = event.count.filter(|count| *count > 1).map(|it| format!(" ({it} times)"));
            let Event { reason, object, message, .. } = event;
            let message = copy_field(message);
            let subject = if object.is_empty() { String::new() } else { format!(" on {object}") };
            let text = format!("{reason}{subject}{}: {message}", count.unwrap_or_default());
            Some((event.last_seen?, object.as_str(), text))
        });
        let restarts = self.pods.iter().filter_map(|pod| {
            Some((pod.last_restart?, pod.name.as_str(), format!("Pod {} restarted", pod.name)))
        });
        let failures = self.pods.iter().chain(&self.excerpts).flat_map(|pod| {
            pod.list_failures().filter_map(|(container, end)| {
                let subject = match container.name.as_str() {
                    "" => "A container".to_owned(),
                    name => format!("Container {name}"),
                };
                let of = if pod.name.is_empty() { "" } else { " of pod " };
                let text = format!("{subject}{of}{} terminated: {}", pod.name, end.describe());
                Some((end.finished?, pod.name.as_str(), text))
            })
        });
        events.chain(restarts).chain(failures)
    }

    fn describe_pods(&self) -> Option<String> {
        let worst = self.pods.first()?;
        if self.pods.len() == 1 {
            return Some(worst.describe("The pod"));
        }
        let count = |matches: fn(&Pod) -> bool| self.pods.iter().filter(|pod| matches(pod)).count();
        let (without_status, without_count) =
            (count(|pod| pod.status.is_none()), count(|pod| pod.restarts.is_none()));
        let (unready, restarted) = (count(Pod::is_unready), count(|pod| pod.restarts > Some(0)));
        let total = self.pods.len();
        let clauses = [
            (without_status < total).then(|| format!("{} not running", count(Pod::is_stopped))),
            (unready > 0).then(|| format!("{unready} not ready")),
            (without_status > 0).then(|| format!("{without_status} with an unknown status")),
            (without_count < total).then(|| format!("{restarted} restarted")),
            (without_count > 0).then(|| format!("{without_count} with an unknown restart count")),
        ];
        let clauses: Vec<_> = clauses.into_iter().flatten().collect();
        let counts = format!("{total} pods: {}.", clauses.join(", "));
        let is_notable =
            !worst.is_healthy() || worst.restarts > Some(0) || worst.find_last_failure().is_some();
        Some(if is_notable { format!("{counts} {}", worst.describe("One")) } else { counts })
    }

    fn describe_events(&self) -> Option<String> {
        let warnings = self.events.iter().filter(|event| event.warning);
        let events = format_count(self.events.len(), "event");
        let counts = format!("{events}, {}.", format_count(warnings.clone().count(), "warning"));
        let latest = warnings.max_by_key(|event| event.last_seen.map(|seen| seen.at));
        let latest = latest.map(|it| {
            format!(" The latest is {}: {}.", it.reason, it.message.trim_end_matches('.'))
        });
        (!self.events.is_empty()).then(|| counts + &latest.unwrap_or_default())
    }

    /// Other objects come before the pods only if one of them is broken.
    fn place_resources(&self) -> usize {
        usize::from(!self.resources.iter().any(Resource::is_broken))
    }

    /// A few sentences for each kind of thing that was found.
    fn list_summaries(&self) -> Vec<String> {
        let excerpt =
            self.excerpts.first().map(|pod| pod.describe("The pod of an unnamed excerpt"));
        let mut summaries = vec![self.describe_pods(), excerpt, self.describe_events()];
        summaries.insert(self.place_resources(), resource::summarize(&self.resources));
        summaries.into_iter().flatten().collect()
    }

    fn tabulate_pods(&self) -> Table {
        let pods = self.pods.iter().chain(&self.excerpts).map(|pod| {
            let failure = pod.find_last_failure();
            let at = failure.and_then(|end| end.finished).or(pod.last_restart).map(|seen| seen.at);
            let how = failure.map(Termination::describe);
            let name = if pod.name.is_empty() { "Unnamed excerpt" } else { &pod.name };
            let name = qualify_name(pod.namespace.as_deref(), name);
            row![name, pod.status, pod.format_readiness(), pod.restarts, how, at, pod.line]
        });
        build_table(
            ["Pod", "Status", "Ready", "Restarts", "Last termination", "Time", "Line"],
            pods,
        )
    }

    fn tabulate_events(&self) -> Table {
        let events = self.events.iter().map(|event| {
            let Event { reason, namespace, object, count, message, line, .. } = event;
            let at = event.last_seen.map(|seen| seen.at);
            let kind = if event.warning { "Warning" } else { "Normal" };
            row![at, kind, *reason, *object, *count, *message, *namespace, *line]
        });
        let names =
            ["Last seen", "Type", "Reason", "Object", "Count", "Message", "Namespace", "Line"];
        build_table(names, events)
    }
}

impl Present for Objects {
    fn summarize(&self) -> String {
        self.list_summaries().join(" ")
    }

    fn last_time(&self) -> Option<Micros> {
        self.list_times().map(|(seen, ..)| seen.at).max()
    }

    fn list_entries(&self) -> Vec<Entry> {
        let entries = self.list_times().map(|(seen, subject, text)| Entry {
            index: seen.position,
            at: seen.at,
            within_secs: if seen.approximate { Entry::APPROXIMATE } else { 1 },
            text,
            who: subject.to_owned(),
            ..Entry::default()
        });
        let mut entries: Vec<_> = entries.collect();
        entries.sort_by_key(|entry| entry.index);
        entries
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let mut sections = vec![
            Section::from_table("Pods", self.tabulate_pods()),
            Section::from_table("Events", self.tabulate_events()),
        ];
        sections.insert(self.place_resources(), resource::build_section(&self.resources));
        sections
    }
}
