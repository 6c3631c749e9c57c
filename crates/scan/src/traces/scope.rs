//! Limits a scan of traces to the incident's scope.
//!
//! The source is asked only for the scope's services. Their traces still include those of staging, and
//! the spans of other teams. The former are left out by the attributes of their resources. The latter
//! stay, because they explain where the time went, but their services get no signals.

use analysis::framework::places::Expectation;
use evidence::display::format_count;
use evidence::telemetry::normalize_service;
use evidence::traces::{Span, SpanKind, Trace, Traces, is_service_among};
use ledger::rules::scope::{Contents, Member, Place, Scope};
use std::collections::{BTreeMap, BTreeSet};

/// The key of the scope among the settings of a search.
pub(super) const SCOPE_SETTING: &str = "scope";
pub(super) const NOT_NARROWED: &str =
    "The traces could not be narrowed to the incident's scope: no span names one of its services.";
const NAMESPACE_KEY: &str = "k8s.namespace.name";

/// What the traces of a narrow scope say about its edge.
#[derive(Clone, Default)]
pub(super) struct Boundary {
    /// The normalized names of the services that have no span inside.
    pub outsiders: BTreeSet<String>,
    /// By the name or address of each callee outside, a service inside that calls it.
    pub calls: BTreeMap<String, String>,
    /// Whether there are traces, and none of their services is known to be inside.
    pub is_unknown: bool,
}

/// The parts of a scope that say which services it means. Its history and its machines are left out, so
/// that it fits into a query, and stays equal when a pod moves or a change is undone.
pub(super) fn outline(scope: &Scope) -> Scope {
    let mut contents = Contents { services: scope.list_services(), ..Contents::default() };
    if let Some(measured) = &scope.contents {
        contents.clients.clone_from(&measured.clients);
        contents.other_stages.clone_from(&measured.other_stages);
    }
    let mut outline = Scope { extent: scope.extent, ..Scope::default() };
    outline.places.clone_from(&scope.places);
    outline.places.iter_mut().for_each(Place::forget_usage);
    outline.members.clone_from(&scope.members);
    outline.members.iter_mut().for_each(|member| member.link = None);
    outline.label_filter.clone_from(&scope.label_filter);
    outline.contents = Some(contents);
    outline
}

/// Removes the traces outside the scope, and counts them in a warning.
pub(super) fn narrow(traces: &mut Traces, scope: &Scope) -> Boundary {
    let foreign = list_foreign_values(traces, scope);
    let is_elsewhere = |span: &Span<'_>| {
        let mut resource = span.attributes().list_of_process();
        resource.any(|(key, value)| foreign.get(key).is_some_and(|values| values.contains(value)))
    };
    let services = scope.list_services();
    let is_inside = |span: &Span<'_>| !is_elsewhere(span) && is_member(span, scope, &services);
    let has_member = |trace: &Trace<'_>| trace.spans.iter().any(&is_inside);

    // A request may cross clusters, and a proxy may not say in which one it runs.
    let is_here = |span: &Span<'_>| {
        let names_place =
            |(key, _): (&str, &str)| key != NAMESPACE_KEY && foreign.contains_key(key);
        !is_elsewhere(span) && span.attributes().list_of_process().any(names_place)
    };
    let is_of_other_stage = |span: &Span<'_>| {
        let stages = foreign.get(NAMESPACE_KEY).zip(find_namespace(span));
        stages.is_some_and(|(others, own)| others.contains(own))
    };
    let mut removed = 0;
    if !foreign.is_empty() {
        removed += traces.retain_where(|Trace { spans, .. }| {
            !spans.iter().any(&is_elsewhere)
                || spans.iter().any(&is_here) && !spans.iter().any(&is_of_other_stage)
        });
    }
    let mut boundary = Boundary::default();
    if scope.is_narrow() && traces.count_spans() > 0 {
        let is_known = traces.iter().any(|trace| has_member(&trace));
        if is_known {
            removed += traces.retain_where(has_member);
        } else {
            traces.warnings.push(NOT_NARROWED.to_owned());
        }
        boundary = Boundary { is_unknown: !is_known, ..find_boundary(traces, &is_inside) };
        boundary.calls.retain(|callee, _| !is_service_among(callee, &services));
    }
    if removed > 0 {
        let count = format_count(removed, "trace");
        traces.warnings.push(format!("Left out {count} outside the incident's scope."));
    }
    boundary
}

/// By attribute, the values that name another place or stage. No set is empty.
fn list_foreign_values(traces: &Traces, scope: &Scope) -> BTreeMap<String, BTreeSet<String>> {
    let mut seen: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for span in traces.iter().flat_map(|trace| trace.spans) {
        for (key, value) in span.attributes().list_of_process() {
            seen.entry(key).or_default().insert(value);
        }
    }
    let is_other_stage = |namespace: &String| {
        scope.contents.iter().any(|contents| contents.other_stages.contains(namespace))
            && scope.members.iter().all(|member| member.namespace.as_ref() != Some(namespace))
    };
    let divide = |(key, values): (&str, BTreeSet<&str>)| {
        let values = values.into_iter().map(str::to_owned);
        let foreign: BTreeSet<String> = if key == NAMESPACE_KEY {
            values.filter(&is_other_stage).collect()
        } else {
            Expectation::find(scope, key)?.divide(&values.collect()).foreign
        };
        (!foreign.is_empty()).then(|| (key.to_owned(), foreign))
    };
    seen.into_iter().filter_map(divide).collect()
}

fn find_namespace<'a>(span: &Span<'a>) -> Option<&'a str> {
    let mut resource = span.attributes().list_of_process();
    resource.find(|(key, _)| *key == NAMESPACE_KEY).map(|(_, namespace)| namespace)
}

/// Another team may have a service of the same name, so the namespace decides where both sides have one.
fn is_member(span: &Span<'_>, scope: &Scope, services: &BTreeSet<String>) -> bool {
    let is_named = || is_service_among(span.service, services);
    let namespace = find_namespace(span);
    if namespace.is_none() || scope.members.iter().all(|member| member.namespace.is_none()) {
        return is_named();
    }
    let contains = |member: &Member| {
        member.namespace.as_deref() == namespace && (member.service.is_none() || is_named())
    };
    scope.members.iter().any(contains)
        || scope.contents.iter().any(|contents| is_service_among(span.service, &contents.clients))
}

fn find_boundary(traces: &Traces, is_inside: &dyn Fn(&Span<'_>) -> bool) -> Boundary {
    let (mut inside, mut outside, mut calls) = (BTreeSet::new(), BTreeSet::new(), BTreeMap::new());
    for trace in traces.iter() {
        for span in &trace.spans {
            if is_inside(span) {
                inside.insert(span.service);
                let is_call = matches!(span.kind, SpanKind::Client | SpanKind::Producer);
                if let Some(peer) = span.find_peer().filter(|_| is_call && span.children.is_empty())
                {
                    calls.insert(peer.to_owned(), span.service.to_owned());
                }
                continue;
            }
            outside.insert(span.service);
            // A producer does not wait for the consumers of its messages.
            let caller = trace.find_parent(span).filter(|_| span.kind == SpanKind::Server);
            if let Some(caller) = caller.filter(|caller| is_inside(caller)) {
                calls.insert(span.service.to_owned(), caller.service.to_owned());
            }
        }
    }
    // The rows of a comparison may lack the namespace that a mesh appends to a name.
    let list_forms = |names: BTreeSet<&str>| {
        let short = names.iter().filter_map(|name| name.split('.').next());
        names.iter().copied().chain(short).map(normalize_service).collect::<BTreeSet<_>>()
    };
    let outsiders = &list_forms(outside) - &list_forms(inside);
    Boundary { outsiders, calls, is_unknown: false }
}
