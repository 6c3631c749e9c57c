//! Words the title of a discrete change, such as `mail 1.1 deployed, on mail-02 only`.

use crate::changes::interpret::directory::address::{find_instance, name_instance};
use crate::changes::interpret::directory::{find_only, shorten_instance, strip_port};
use crate::changes::interpret::identity::is_named_after;
use evidence::telemetry::{is_stateful_pod, workload_of_pod};
use evidence::time::{Micros, Window};
use file_readers::input::text::before;
use service_types::changes::{Event, EventKind, Instance};
use std::collections::{BTreeMap, BTreeSet};

/// More would not fit on one line.
const MAX_INSTANCES_IN_TITLE: usize = 2;
const MAX_INSTANCES_IN_DETAIL: usize = 3;
const END_WORDS: &str = ", and answered again by ";

/// What sets a change apart from others of its kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Variant {
    #[default]
    Plain,
    /// A deploy of a version that has run before.
    Rollback,
    /// A restart of a machine.
    Reboot,
}

/// A change that has no title yet.
#[derive(Clone, Default)]
pub(super) struct Untitled {
    pub event: Event,
    pub variant: Variant,
    /// Its instances as their labels have them, or the namespace or job of a workload.
    pub places: BTreeSet<String>,
    /// Whether it is a deploy beside which the old version kept running.
    pub is_partial: bool,
    /// For each place that answered scrapes again, the time from the change until then.
    pub outages: BTreeMap<String, Window>,
}

impl Untitled {
    pub fn end_at(&mut self, end: Micros) {
        let outage = Window { start: self.event.at, end };
        self.outages = self.places.iter().map(|place| (place.clone(), outage)).collect();
    }

    /// Takes over the places and outages of another change.
    pub(crate) fn absorb(&mut self, other: &mut Self) {
        self.places.append(&mut other.places);
        for (place, outage) in &other.outages {
            let kept = self.outages.entry(place.clone()).or_insert(*outage);
            *kept = Window { start: kept.start.min(outage.start), end: kept.end.max(outage.end) };
        }
    }

    /// `None` unless all of its places answered again.
    pub fn find_end(&self) -> Option<Micros> {
        let last = self.outages.values().map(|outage| outage.end).max();
        last.filter(|_| self.outages.len() == self.places.len())
    }

    /// Whether it restarted several instances, each after the previous one answered again.
    fn is_rolling(&self) -> bool {
        let mut turns: Vec<_> = self.outages.values().collect();
        turns.sort_by_key(|turn| turn.start);
        self.event.kind == EventKind::Restart
            && self.variant == Variant::Plain
            && self.find_end().is_some()
            && turns.len() > 1
            && turns.is_sorted_by(|one, next| one.start < next.start && one.end <= next.start)
    }

    /// The exact start of a single process is itself the end of its restart, and needs no other.
    fn write_end(&self) -> Option<String> {
        let end = self.find_end()?.clock_on(self.event.at);
        let is_span = self.places.len() > 1 || self.event.uncertainty_secs > 0;
        is_span.then(|| format!("{END_WORDS}{end}"))
    }

    /// Writes the title. An event on a host is attributed to the service that the host runs.
    pub fn finish(self, instances: &[Instance]) -> Event {
        let (is_rolling, end) = (self.is_rolling(), self.write_end());
        let Self { mut event, variant, mut places, is_partial, .. } = self;
        places.remove("");
        if let Some(service) = find_service(&event.subject, instances) {
            service.clone_into(&mut event.subject);
        }
        let is_of_instances = !matches!(
            event.kind,
            EventKind::Rollout
                | EventKind::Scaling
                | EventKind::JobStart
                | EventKind::JobUnfinished
        );
        let shorten = |place: &String| {
            if is_of_instances { name_instance(place, instances) } else { place.clone() }
        };
        let names: Vec<_> =
            places.iter().map(shorten).collect::<BTreeSet<_>>().into_iter().collect();
        if let Some(host) = find_host(&event, &places, instances) {
            event.subject.clone_from(&host.service);
            event.title = write_title(&event, variant, &format!("The host {}", name_host(host)), 1);
        } else {
            let count = instances.iter().filter(|other| other.service == event.subject).count();
            let place = write_place(&event, &names, is_partial, count);
            let is_of_member = matches!(event.kind, EventKind::Restart | EventKind::TargetDown)
                && places.iter().all(|place| is_stateful_pod(place));
            event.title = match names.as_slice() {
                _ if is_rolling => {
                    format!("{} restarted {} instances in turn", event.subject, places.len())
                }
                [only] if event.kind == EventKind::TargetVanished => {
                    format!("{} lost the instance {only}", event.subject)
                }
                [only] if (!place.is_empty() || is_of_member) && can_be_subject(only, &event) => {
                    write_title(&event, variant, only, 1)
                }
                _ => write_title(&event, variant, &event.subject, names.len()) + &place,
            };
        }
        event.title.extend(end);
        event.detail = if names.len() > MAX_INSTANCES_IN_DETAIL {
            format!("{} instances", names.len())
        } else {
            names.join(", ")
        };
        event
    }
}

/// Whether the instance's name says whose it is, as `mail-2` does. A release belongs to its service.
fn can_be_subject(instance: &str, event: &Event) -> bool {
    event.kind != EventKind::Deploy && instance.starts_with(&event.subject)
}

/// Finds the service whose instances are this workload's pods. The workload must be named after the
/// service, as `prod-mail` is after `mail`.
pub fn find_service<'a>(workload: &str, instances: &'a [Instance]) -> Option<&'a str> {
    let pods = instances.iter().filter(|instance| workload_of_pod(&instance.name) == workload);
    let service = find_only(pods.map(|instance| instance.service.as_str()))?;
    if is_named_after(workload, service) { Some(service) } else { None }
}

/// The instance of a service, if the subject of the event is only its host, such as `node mail-02`.
fn find_host<'a>(
    event: &Event,
    places: &BTreeSet<String>,
    instances: &'a [Instance],
) -> Option<&'a Instance> {
    let place = places.first()?;
    let last_word = event.subject.rsplit(' ').next()?;
    if places.len() > 1
        || !shorten_instance(last_word).eq_ignore_ascii_case(shorten_instance(place))
    {
        return None;
    }
    find_instance(place, instances).filter(|host| host.service != event.subject)
}

/// The instance's name without its port, since the event concerns the whole machine.
fn name_host(Instance { name, .. }: &Instance) -> &str {
    strip_port(name)
}

/// `count` is the number of instances that the change names.
fn write_title(event: &Event, variant: Variant, subject: &str, count: usize) -> String {
    let version = &event.after;
    let instances = if count > 1 { format!("{count} instances") } else { "an instance".to_owned() };
    match (event.kind, variant) {
        (EventKind::Deploy, Variant::Rollback) if version.is_empty() => {
            format!("{subject} rolled back")
        }
        (EventKind::Deploy, _) if version.is_empty() => format!("{subject} deployed"),
        (EventKind::Deploy, Variant::Rollback) => format!("{subject} went back to {version}"),
        (EventKind::Deploy, _) => format!("{subject} {version} deployed"),
        (EventKind::Rollout, _) => format!("{subject} rolled out"),
        (EventKind::OomKill, _) => format!("{subject} ran out of memory"),
        (EventKind::JobStart, _) => format!("Job {subject} started"),
        (EventKind::JobUnfinished, _) => format!("Job {subject} started and has not finished"),
        (EventKind::Scaling, _) => format!("{subject} scaled"),
        (EventKind::Reload, _) => format!("{subject} reloaded its configuration"),
        (EventKind::TargetAppeared, _) => format!("{subject} gained {instances}"),
        (EventKind::TargetVanished, _) => format!("{subject} lost {instances}"),
        (EventKind::TargetDown, _) => format!("{subject} stopped answering scrapes"),
        (EventKind::Alert, _) => format!("{subject} fired"),
        (_, Variant::Reboot) => format!("{subject} rebooted"),
        _ => format!("{subject} restarted"),
    }
}

/// Empty unless the change spared some of the service's `count` instances.
fn write_place(event: &Event, names: &[String], is_partial: bool, count: usize) -> String {
    let is_some_only = match event.kind {
        // The only instance still reports its old version for a moment.
        EventKind::Deploy => is_partial && count != 1,
        EventKind::Restart | EventKind::OomKill | EventKind::Reload | EventKind::TargetDown => {
            names.len() < count
        }
        _ => false,
    };
    match names.len() {
        0 => String::new(),
        _ if !is_some_only => String::new(),
        1..=MAX_INSTANCES_IN_TITLE => format!(", on {} only", names.join(" and ")),
        several => format!(", on {several} instances only"),
    }
}

/// Lists the prefixes that identify a timeline entry or action made from this change. The first is
/// the title without the instances and the end, since a later scan may see more. The rest are
/// titles that stored items may have.
pub(in crate::changes) fn list_titles(event: &Event) -> Vec<String> {
    let endings: &[&str] = match event.kind {
        EventKind::Deploy => &[" deployed", " rolled back"],
        EventKind::Restart => &[" restarted", " rebooted"],
        EventKind::OomKill => &[": out-of-memory kill", " ran out of memory"],
        EventKind::Reload => &[" reloaded its configuration"],
        EventKind::JobStart | EventKind::JobUnfinished => &[": job started"],
        EventKind::TargetAppeared => &[": target appeared"],
        EventKind::TargetVanished => &[": target vanished", " lost an instance"],
        EventKind::TargetDown => &[": scrapes failed", " stopped answering scrapes"],
        _ => &[],
    };
    let variants = [Variant::Plain, Variant::Rollback, Variant::Reboot];
    let without_place = variants.map(|variant| write_title(event, variant, &event.subject, 1));
    let title = without_place.into_iter().find(|start| event.title.starts_with(start));
    let earlier = endings.iter().map(|ending| format!("{}{ending}", event.subject));
    std::iter::once(title.unwrap_or_else(|| before(&event.title, END_WORDS).to_owned()))
        .chain(earlier)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn instance(service: &str, name: &str, address: &str) -> Instance {
        Instance {
            service: service.to_owned(),
            name: name.to_owned(),
            addresses: vec![address.to_owned()],
            ..Instance::default()
        }
    }

    fn finish(kind: EventKind, variant: Variant, subject: &str, place: &str) -> Event {
        let instances = [
            instance("mail", "mail-01", "mail-01.prod.internal"),
            instance("mail", "mail-02", "10.0.0.2"),
            instance("cart", "shared", "shared"),
            instance("pay", "shared", "shared"),
        ];
        let event =
            Event { kind, subject: subject.into(), after: "1.1".into(), ..Event::default() };
        let places = [place.to_owned()].into();
        Untitled { event, variant, places, is_partial: true, ..Untitled::default() }
            .finish(&instances)
    }

    #[test]
    fn a_title_has_the_version_and_the_short_name_of_the_instance() {
        let event = finish(EventKind::Deploy, Variant::Plain, "mail", "10.0.0.2:8080");
        assert_eq!(event.title, "mail 1.1 deployed, on mail-02 only");
        assert_eq!(list_titles(&event), ["mail 1.1 deployed", "mail deployed", "mail rolled back"]);
    }

    #[test]
    fn an_instance_that_is_named_after_its_service_is_the_subject_of_its_restart() {
        let event = finish(EventKind::Restart, Variant::Plain, "mail", "10.0.0.2:8080");
        assert_eq!([event.subject, event.title], ["mail", "mail-02 restarted"]);
    }

    #[test]
    fn a_loss_counts_its_instances() {
        let event =
            Event { kind: EventKind::TargetVanished, subject: "mail".into(), ..Event::default() };
        let places = ["mail-01".to_owned(), "mail-02".to_owned()].into();
        let change = Untitled { event, places, ..Untitled::default() };
        assert_eq!(change.finish(&[]).title, "mail lost 2 instances");
    }

    #[test]
    fn a_title_that_names_no_instances_address_periods_whole() {
        let title = "Setting retry.when on error, on timeout → never";
        let event = Event { kind: EventKind::Setting, title: title.into(), ..Event::default() };
        assert_eq!(list_titles(&event), [title]);
    }

    #[test]
    fn a_reboot_belongs_to_the_only_service_of_its_host() {
        let reboot = |host: &str| {
            finish(
                EventKind::Restart,
                Variant::Reboot,
                &format!("node {host}"),
                &format!("{host}:9100"),
            )
        };
        let event = reboot("mail-01.prod.internal");
        assert_eq!([event.subject, event.title], ["mail", "The host mail-01 rebooted"]);
        assert_eq!(reboot("shared").title, "node shared rebooted");
    }
}
