//! Forms that choose the evidence, the windows and the traces to compare.

use super::Place;
use crate::features::analyses::controls::{choice_field, selection_form};
use crate::live::Live;
use crate::ui::field::hidden;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use evidence::time::Micros;
use leptos::prelude::*;
use service_types::traces::{NAME, Overview, TRACE_NAME, TracesPage};

pub(super) fn render_id_form(page: PageContext, place: Option<Place>) -> AnyView {
    view! {
        <form method="get" action=page.path(&format!("analyses/{TRACE_NAME}"))>
            {place.map(|place| hidden("evidence", place.evidence))}
            <input class="input" name="trace" aria-label="Open a trace by ID" placeholder="Open a trace by ID" autocomplete="off" required/>
        </form>
    }
    .into_any()
}

pub(super) fn render(place: Place, details: &TracesPage) -> AnyView {
    let current = details.choices.iter().find(|choice| choice.id == place.evidence);
    let selection = current.filter(|_| details.choices.len() > 1).map(|current| {
        let choices = Signal::stored(details.choices.clone());
        let healthy = Signal::stored(place.params.read_value().get("healthy"));
        let fields = vec![
            choice_field(
                "evidence",
                "Traces",
                choices,
                Signal::stored(current.id.to_string()),
                None,
            ),
            choice_field("healthy", "Baseline", choices, healthy, Some("The same traces")),
        ];
        selection_form(Signal::stored(current.words.clone()), false, fields.into_any())
    });
    (selection, details.overview.as_ref().map(|it| render_filter(place, it))).into_any()
}

fn render_filter(place: Place, overview: &Overview) -> AnyView {
    let params = place.params.get_value();
    let input = |name: &'static str, label: &'static str, placeholder: String| {
        let list = ["service", "operation"].contains(&name).then(|| format!("trace-{name}"));
        view! {
            <label>
                <span class="meta">{label}</span>
                <input name=name value=params.get(name) placeholder=placeholder list=list autocomplete="off"/>
            </label>
        }
        .into_any()
    };
    let time = |name: &'static str, label: &'static str, at: Micros| input(name, label, at.clock());
    let (baseline, window) = (overview.windows.baseline, overview.windows.incident);
    let conditions = vec![
        input("service", "Service", "All".to_owned()),
        input("operation", "Operation", "All".to_owned()),
        input("min", "At least", "500ms".to_owned()),
    ];
    let times = vec![
        time("window_from", "Window from", window.start),
        time("window_to", "Window to", window.end),
        time("healthy_from", "Baseline from", baseline.start),
        time("healthy_to", "Baseline to", baseline.end),
    ];
    let (names, service) = (&overview.names, params.get("service"));
    let option = |name: &String| view! { <option value=name.clone()></option> };
    let services = names.iter().map(|(name, _)| option(name)).collect_view();
    let own = names.iter().filter(|(name, _)| service.is_empty() || *name == service);
    let operations =
        own.flat_map(|(_, operations)| operations).take(200).map(option).collect_view();
    let past = use_context::<Live>().unwrap_or_default().past.at.get_untracked();
    let kept = vec![
        Some(hidden("evidence", place.evidence)),
        Some(hidden("healthy", params.get("healthy"))),
        past.map(|at| hidden("at", at.rfc3339())),
    ];
    let is_checked = !params.get("error").is_empty();
    view! {
        <form class="trace-search" role="search" method="get" action=place.page.path(&format!("analyses/{NAME}"))>
            {kept}
            <div class="trace-fields">
                {conditions}
                <label><input type="checkbox" name="error" value="true" checked=is_checked/>"Errors only"</label>
                {times}
            </div>
            <button type="submit" class="button primary">"Compare"</button>
            <datalist id="trace-service">{services}</datalist>
            <datalist id="trace-operation">{operations}</datalist>
        </form>
    }
    .into_any()
}
