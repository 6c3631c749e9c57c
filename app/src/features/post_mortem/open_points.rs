//! Unfinished work, grouped by kind.

use crate::markup::report_screen::{EditorScreen, SheetForm};
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_url;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::reactive::For;
use ledger::id::AnyId;
use ledger::model::authoring::SectionKey;
use ledger::model::event::{Part, Profile};
use ledger::model::publication::Place;
use leptos::prelude::*;
use report::pages::PostMortemPage;
use report::{IMPACT_GAP, Lint, NumberPoints, UNRESOLVED_GAP};
use std::collections::BTreeSet;
use views::chip::Chips;

const RETRACTIONS: &str = "Affected by a retraction or failed test";

#[derive(Clone, PartialEq)]
struct Point {
    group: &'static str,
    message: String,
    item: Option<AnyId>,
    /// Where to resolve a point that concerns no item.
    url: String,
}

impl Point {
    fn in_section(group: &'static str, section: SectionKey, message: String) -> Self {
        Self { group, message, item: None, url: link_to_section(section) }
    }
}

#[component]
pub(super) fn OpenPoints(
    context: PageContext,
    page: Memo<PostMortemPage>,
    numbers: Memo<NumberPoints>,
    gaps: Memo<Vec<String>>,
    screen: Memo<EditorScreen>,
) -> impl IntoView {
    let of_lint = move |lint: &Lint| Point {
        group: group_of(lint),
        message: lint.message(),
        item: lint.target(),
        url: find_url(context, lint),
    };
    let of_numbers = move |(place, message): (Place, String)| Point {
        group: "Numbers to correct or verify",
        message,
        item: if let Place::Thing(id) = place { Some(id) } else { None },
        url: find_text_url(context, place),
    };
    let of_gap = move |message: String| Point {
        group: "Gaps on page one",
        url: match message.as_str() {
            UNRESOLVED_GAP if context.can_decide() => dialog_url("resolve", &[]),
            IMPACT_GAP => find_text_url(context, Place::Part(Part::Impact)),
            _ => context.path("timeline"),
        },
        message,
        item: None,
    };
    let points = Memo::new(move |_| {
        let mut points: Vec<Point> = page.read().document.lint.iter().map(of_lint).collect();
        points.extend(numbers.get().list().map(of_numbers));
        for point in numbers.read().list_for_sections() {
            points.push(Point::in_section(
                "Numbers and times in written sections",
                point.section,
                point.message,
            ));
        }
        for section in &screen.read().sections {
            for sentence in &section.flagged {
                let message = format!("{}: “{sentence}”", section.name);
                points.push(Point::in_section(RETRACTIONS, section.key.clone(), message));
            }
        }
        points.extend(gaps.get().into_iter().map(of_gap));
        points
    });
    let groups = move || points.read().iter().map(|point| point.group).collect::<BTreeSet<_>>();
    view! {
        <section class="card open-points" aria-label="Open points">
            <header class="card-header">
                <h2>"Open points"</h2>
                <span class="count">{move || points.read().len()}</span>
            </header>
            <For each=groups key=|name| *name let(name)>{render_group(points, name, page)}</For>
        </section>
    }
}

fn group_of(point: &Lint) -> &'static str {
    match point {
        Lint::RestsOnFallen(_) | Lint::TextRestsOnFallen(_) | Lint::CauseRefuted(_) => RETRACTIONS,
        Lint::RelativeTime { .. } => "Relative times",
        Lint::AbsenceUnproven { .. } => "Unverified zeros",
        Lint::OpenQuestion(_) => "Open questions",
        Lint::OpenContradiction(_) => "Unresolved contradictions",
        Lint::NeverAttacked(_) => "Untested hypotheses",
        Lint::Unmeasured { .. } => "Actions without an outcome",
        Lint::Conflict(_) => "Conflicting edits",
        Lint::FollowUpLacks { .. } => "Incomplete follow-ups",
        Lint::MendUnchecked(_) | Lint::MendMisses(_) => "Unverified fixes",
        Lint::NoMoment(_) => "Missing milestones",
    }
}

fn render_group(all: Memo<Vec<Point>>, name: &'static str, page: Memo<PostMortemPage>) -> AnyView {
    let points = Memo::new(move |_| {
        all.read().iter().filter(|point| point.group == name).cloned().collect::<Vec<_>>()
    });
    let rows = move || {
        let page = page.read();
        points.get().into_iter().map(|point| render_point(point, &page.chips)).collect_view()
    };
    view! {
        <details>
            <summary class="row">
                <span class="grow">{name}</span>
                <span class="count">{move || points.read().len()}</span>
                {icon(Icon::Down)}
            </summary>
            <ul class="card-body stack">{rows}</ul>
        </details>
    }
    .into_any()
}

fn render_point(Point { message, item, url, .. }: Point, chips: &Chips) -> AnyView {
    match item {
        Some(id) => {
            let text = match (chips.get(&id), message.strip_prefix(&id.to_string())) {
                (Some(item), Some(rest)) => format!("“{}”{rest}", item.text.trim_end_matches('.')),
                _ => message.clone(),
            };
            view! { <li>{text} " " {id_chip(id)}</li> }.into_any()
        }
        None => view! { <li><a href=url>{message}</a></li> }.into_any(),
    }
}

fn find_url(context: PageContext, lint: &Lint) -> String {
    match lint {
        Lint::RelativeTime { place, .. } | Lint::TextRestsOnFallen(place) => {
            find_text_url(context, *place)
        }
        Lint::NoMoment(_) => context.path("timeline"),
        _ => context.path(""),
    }
}

/// Only the team's version has every section.
fn link_to_section(section: SectionKey) -> String {
    SheetForm::Write(section).to_url(Profile::Internal)
}

fn find_text_url(context: PageContext, place: Place) -> String {
    match place {
        Place::Part(part) => link_to_section(SectionKey::of_part(part)),
        _ => context.path(""),
    }
}
