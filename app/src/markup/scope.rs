//! Draws the line that says where Inquest looked, and the line that counts what happened elsewhere.

use crate::markup::fragments::{ScopeForm, ScopeLines, ScopeOption};
use crate::markup::html::{Html, html};
use crate::ui::dialog::dialog_url;
use evidence::display::format_count;
use evidence::time::Window;
use ledger::id::Slug;
use ledger::model::redacted::has_redaction_mark;
use ledger::rules::scope::{Extent, Link, Member, Origin, Scope};
use serde_json::json;
use service_types::scope::{Candidate, Elsewhere, ScopeChoices, ScopeReport};
use std::collections::BTreeSet;

/// The dialog lists the other neighbours.
const MAX_ROWS: usize = 6;
/// A row names this many of its changed services and alerts, and stays about one line long.
const MAX_EXAMPLES: usize = 3;

pub(crate) fn draw_lines(slug: &Slug, report: &ScopeReport, elsewhere: &Elsewhere) -> ScopeLines {
    let ScopeReport { scope, coverage, .. } = report;
    let counts = match elsewhere {
        Elsewhere::Counted { period, candidates } => {
            draw_elsewhere(slug, scope, *period, candidates)
        }
        _ => None,
    };
    ScopeLines {
        sentence: draw_sentence(report),
        controls: if report.may_change { draw_controls(slug, report) } else { Html::default() },
        elsewhere: counts.unwrap_or_default(),
        is_pending: coverage.is_scanning || matches!(elsewhere, Elsewhere::Pending),
    }
}

fn draw_sentence(ScopeReport { scope, coverage, is_redacted, .. }: &ScopeReport) -> Html {
    if scope.extent == Extent::Undecided {
        // The logs do not wait for a slow source of metrics, and an agent may scan without the scope.
        let has_scan = coverage.is_scanned || !coverage.differing_sources.is_empty();
        return html! {
            b { "Where should Inquest look?" }
            " The source is shared, and the labels of this incident do not say which part is meant."
            @if has_scan {
                " " span class="scope-warning" { "The leads so far may be another team's." }
            }
        };
    }
    let is_open = scope.origin == Origin::Alert && !scope.is_measured() && !coverage.is_scanned;
    let place = Html::trust(scope.describe(&|name| html! { b { (name) } }.into_string()));
    let origin = match scope.origin {
        Origin::Configuration => ", as configured",
        Origin::Remembered => ", as remembered for this alert rule",
        _ => "",
    };
    let mut text = match (is_open, coverage.is_scanning) {
        (true, true) => html! { "Inquest is finding out where to look." },
        (true, false) => html! { "The next scan finds out where to look." },
        (false, true) => html! { "Inquest is looking at " (place) (origin) "." },
        _ if coverage.is_scanned => html! { "Inquest looked at " (place) (origin) "." },
        _ => html! { "The next scan looks at " (place) (origin) "." },
    };
    // A scan of such a service may show only a deploy, which this measurement ties to the incident.
    for member in scope.members.iter().filter(|_| !is_redacted) {
        if let Some(link @ Link::AddsConnections { .. }) = &member.link {
            text += html! { " " b { (member.name()) } " " (link.describe()) "." };
        }
    }
    let mut warn = |warning: &str| text += html! { " " span class="scope-warning" { (warning) } };
    if *is_redacted {
        warn("A name within this scope was redacted, so change it before the next scan.");
    } else if !coverage.differing_sources.is_empty() {
        let sources: Vec<_> = coverage.differing_sources.iter().map(String::as_str).collect();
        warn(&format!("The last scan of {} had another scope.", sources.join(" and ")));
    }
    for warning in &coverage.place_warnings {
        warn(warning);
    }
    if scope.contents.as_ref().is_some_and(|contents| contents.is_incomplete) {
        warn("Some services that belong here may be missing.");
    }
    text
}

fn draw_controls(slug: &Slug, ScopeReport { scope, coverage, .. }: &ScopeReport) -> Html {
    let url = dialog_url("scope", &[]);
    if scope.extent == Extent::Undecided {
        return html! { a class="button primary" href=(url) { "Choose where to look" } };
    }
    let mut controls =
        html! { a class="link" href=(url) aria-label="Change where Inquest looks" { "Change" } };
    if scope.before_everything.is_some() {
        let verb = if coverage.is_scanning { "Cancel" } else { "Undo" };
        controls += draw_button(slug, verb, "the search of everything", &[("how", "cancel")]);
    }
    controls
}

/// A form that changes the scope. Only screen readers hear the `subject`.
fn draw_button(slug: &Slug, text: &str, subject: &str, fields: &[(&str, &str)]) -> Html {
    html! {
        form method="post" action="/rpc/change-scope" {
            input type="hidden" name="slug" value=(slug);
            @for (name, value) in fields { input type="hidden" name=(name) value=(value); }
            button class="link" aria-label={ (text) ": " (subject) } { (text) }
        }
    }
}

/// `None` if there is no neighbour, or nothing could be counted.
fn draw_elsewhere(slug: &Slug, scope: &Scope, period: Window, all: &[Candidate]) -> Option<Html> {
    let totals = Counts::of(all).describe(0)?;
    let has_news = |candidate: &&Candidate| list_news(candidate).next().is_some();
    let notable: Vec<_> = all
        .iter()
        .filter(|candidate| candidate.member.link.is_some() || has_news(candidate))
        .collect();
    let summary = format!(
        "Elsewhere, the metrics show {totals} from {} to {}.",
        period.start.clock_on(period.end),
        period.end.clock()
    );
    let Some(first) = notable.first() else { return Some(html! { p { (summary) } }) };
    let rest = notable.len().saturating_sub(MAX_ROWS);
    Some(html! {
        details {
            summary { (summary) }
            ul {
                @for candidate in notable.iter().take(MAX_ROWS) {
                    li { (draw_row(slug, scope, candidate)) }
                }
                @if rest > 0 {
                    li { a class="link" href=(dialog_url("scope", &[])) { "List " (rest) " more" } }
                }
            }
        }
        // The likeliest place is one click away, even while the list is folded.
        @if first.member.link.is_some() && has_news(first) {
            div class="scope-likeliest" { (draw_row(slug, scope, first)) }
        }
    })
}

fn draw_row(slug: &Slug, scope: &Scope, candidate: &Candidate) -> Html {
    let own_name = candidate.member.service.as_deref();
    let mut names = list_news(candidate).filter(|name| Some(*name) != own_name);
    let mut examples: Vec<_> = names.by_ref().take(MAX_EXAMPLES).collect();
    examples.extend(names.next().map(|_| "…"));
    let (member, seen) = (json!(candidate.member).to_string(), scope.changed_after.to_string());
    let fields = [("members[]", member.as_str()), ("seen_change", seen.as_str())];
    html! {
        b { (candidate.member) } " " (write_remark(candidate)) ". "
        span class="meta" { (examples.join(", ")) } " "
        (draw_button(slug, "Look there too", &candidate.member.to_string(), &fields))
    }
}

/// The names of its changed services and of its alerts.
fn list_news(candidate: &Candidate) -> impl Iterator<Item = &str> {
    candidate.changed.iter().chain(&candidate.alerts).flatten().map(String::as_str)
}

/// Such as `shares postgres, and had 1 change`.
fn write_remark(candidate: &Candidate) -> String {
    let counts = Counts::of(std::slice::from_ref(candidate)).describe(1);
    let link = candidate.member.link.iter().map(Link::describe);
    link.chain(counts.map(|counts| format!("had {counts}"))).collect::<Vec<_>>().join(", and ")
}

/// A count is `None` if it is unknown.
struct Counts {
    changes: Option<usize>,
    alerts: Option<usize>,
}

impl Counts {
    fn of(candidates: &[Candidate]) -> Self {
        let sum = |names: fn(&Candidate) -> Option<&BTreeSet<String>>| {
            candidates.iter().filter_map(names).map(BTreeSet::len).reduce(|sum, count| sum + count)
        };
        Self {
            changes: sum(|candidate| candidate.changed.as_ref()),
            alerts: sum(|candidate| candidate.alerts.as_ref()),
        }
    }

    /// Leaves out a count that is unknown or below `minimum`.
    fn describe(&self, minimum: usize) -> Option<String> {
        let mut parts = Vec::new();
        for (count, noun) in [(self.changes, "change"), (self.alerts, "alert")] {
            parts.extend(
                count.filter(|count| *count >= minimum).map(|count| format_count(count, noun)),
            );
        }
        (!parts.is_empty()).then(|| parts.join(" and "))
    }
}

pub(crate) fn fill_form(choices: ScopeChoices) -> ScopeForm {
    let ScopeChoices { scope, candidates, problem, may_remember, remembered, .. } = choices;
    let offer = |member: &Member, remark: String, is_member: bool| ScopeOption {
        value: json!(member).to_string(),
        name: member.to_string(),
        kind: if member.service.is_some() { "service" } else { "namespace" }.to_owned(),
        remark,
        is_member,
    };
    let members = (scope.members.iter())
        .filter(|member| !has_redaction_mark(&member.to_string()))
        .map(|member| offer(member, member.link.iter().map(Link::describe).collect(), true));
    let others = candidates.iter().map(|other| offer(&other.member, write_remark(other), false));
    ScopeForm {
        options: members.chain(others).collect(),
        problem: problem
            .map(|why| format!("Other namespaces and services cannot be listed: {why}.")),
        is_everything: scope.is_everything() && scope.is_measured(),
        may_remember,
        remembered: remembered.map(|remembered| remembered.describe(&str::to_owned)),
        seen_change: scope.changed_after,
        labels: scope.label_filter,
        logs: scope.log_filter,
    }
}
