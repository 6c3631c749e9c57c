//! The views of a result that has a chart. The card's header chooses among them.

use super::result::render_raw;
use crate::features::charts::chart::{Chart, chart_url};
use crate::features::charts::menu::ChartMenu;
use crate::ui::list::CollectView;
use crate::ui::menu::MenuItem;
use crate::ui::query_string::{find_param, with_param};
use crate::ui::reactive::For;
use crate::ui::result_table::{render_series, render_table};
use evidence::time::Window;
use ledger::id::Slug;
use leptos::ev::MouseEvent;
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::Event;
use leptos_router::hooks::use_location;
use service_types::records::{ResultContent, ResultView};

/// The URL parameter that has the key of a view.
const PARAM: &str = "view";
/// The items of the menu, with the events that `explore.js` listens for.
const ZOOMS: [(&str, &str); 2] = [("Zoom in", "inquest:zoom-in"), ("Zoom out", "inquest:zoom-out")];

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Panel {
    Chart,
    Table,
    Samples,
    Raw,
}

impl Panel {
    const ALL: [Self; 4] = [Self::Chart, Self::Table, Self::Samples, Self::Raw];

    fn label(self) -> &'static str {
        match self {
            Self::Chart => "Chart",
            Self::Table => "Table",
            Self::Samples => "Samples",
            Self::Raw => "Raw",
        }
    }

    fn key(self) -> String {
        self.label().to_ascii_lowercase()
    }
}

#[derive(Clone, Copy)]
pub(super) struct ChartViews {
    chosen: RwSignal<Panel>,
    /// The card that has the chart.
    card: NodeRef<html::Article>,
    /// Fixes the time axis, which otherwise fits the data.
    range: Option<Window>,
}

impl ChartViews {
    pub fn new(card: NodeRef<html::Article>, range: Option<Window>) -> Self {
        let key = find_param(&use_location().search.get_untracked(), PARAM);
        let requested = Panel::ALL.into_iter().find(|panel| key == Some(panel.key()));
        Self { chosen: RwSignal::new(requested.unwrap_or(Panel::Chart)), card, range }
    }

    /// The tabs and the chart's menu. A view from the menu has a tab only while it is shown.
    pub fn render_controls(self, result: &ResultView) -> AnyView {
        let (chosen, search) = (self.chosen, use_location().search);
        let tabs = Panel::ALL.into_iter().map(|panel| {
            let select = move |event: MouseEvent| {
                event.prevent_default();
                chosen.set(panel);
            };
            let url = move || with_param(&search.read(), PARAM, &panel.key());
            let is_selected = move || (chosen.get() == panel).to_string();
            let is_shown = Memo::new(move |_| {
                matches!(panel, Panel::Chart | Panel::Table) || chosen.get() == panel
            });
            let tab = move || {
                is_shown.get().then(|| {
                    view! {
                        <a class="tab" role="tab" href=url aria-selected=is_selected on:click=select>
                            {panel.label()}
                        </a>
                    }
                })
            };
            tab.into_any()
        });
        let (tabs, id, further) = (tabs.collect_view(), result.evidence, self.list_items(result));
        view! {
            <div class="segmented" role="tablist" aria-label="Result view">{tabs}</div>
            <ChartMenu id further/>
        }
        .into_any()
    }

    fn list_items(self, result: &ResultView) -> Vec<MenuItem> {
        let Self { chosen, card, .. } = self;
        let (is_over_time, has_samples) = match &result.holds {
            ResultContent::Series { by_time, times, .. } => (*times > 1, by_time.is_some()),
            ResultContent::Table { table, .. } => (table.is_over_time(), false),
            _ => (false, false),
        };
        let zoom = |(text, name): (&str, &'static str)| {
            MenuItem::action(text, move || {
                if chosen.get_untracked() != Panel::Chart {
                    chosen.set(Panel::Chart);
                } else if let (Some(card), Ok(event)) = (card.get_untracked(), Event::new(name)) {
                    let _ = card.dispatch_event(&event);
                }
            })
        };
        let show = |text: &str, panel: Panel| MenuItem::action(text, move || chosen.set(panel));
        let mut items: Vec<_> = ZOOMS.into_iter().filter(|_| is_over_time).map(zoom).collect();
        items.extend(has_samples.then(|| show("Show samples", Panel::Samples)));
        items.push(show("Show raw response", Panel::Raw));
        items
    }

    /// `description` is the text alternative to the chart.
    pub fn render_panel(self, result: ResultView, description: String) -> AnyView {
        let chosen = self.chosen;
        let url = chart_url(&expect_context::<Slug>(), result.evidence);
        let query = self.range.map_or_else(String::new, |Window { start, end }| {
            format!("from={}&to={}", start.millis(), end.millis())
        });
        let render = Callback::new(move |panel: Panel| {
            let content = match (panel, &result.holds) {
                (Panel::Chart, _) => {
                    let (address, query) = (url.clone(), query.clone());
                    view! { <Chart address query sentence=description.clone()/> }.into_any()
                }
                (Panel::Samples, ResultContent::Series { by_time: Some(table), times, .. }) => {
                    render_table(table, *times)
                }
                (Panel::Raw, _) => render_raw(&result),
                (_, ResultContent::Series { rows, total, .. }) => render_series(rows, *total),
                (_, ResultContent::Table { table, total, .. }) => render_table(table, *total),
                _ => ().into_any(),
            };
            view! { <div role="tabpanel" aria-label=panel.label()>{content}</div> }.into_any()
        });
        // Keyed, so that one panel never reuses the elements of another.
        view! {
            <For each=move || [chosen.get()] key=|panel| *panel let:panel>{render.run(panel)}</For>
        }
        .into_any()
    }
}
