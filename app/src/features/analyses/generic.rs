//! The view of an analysis that has none of its own.

use super::controls::{select_part, selection_form};
use super::dialogs::{label_filter, range_field};
use super::page::{Loaded, follow};
use super::panels::{card, table_card};
use crate::api::analyses::RunAnalysis;
use crate::features::charts::run_status::{prepare_run, run_status};
use crate::features::charts::time_range::Range;
use crate::ui::chip::chip_list;
use crate::ui::field::{SelectField, hidden};
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, empty_state, notice};
use leptos::prelude::*;
use service_types::analyses::{AnalysisResult, Descriptor, Field, Params};
use service_types::error::ApiError;
use views::chip::Chips;

pub(super) fn view(page: PageContext, loaded: Loaded) -> Result<AnyView, ApiError> {
    let descriptor = loaded.1.descriptor.clone();
    let (title, selection) = (descriptor.title.clone(), params_form(&descriptor.params, &loaded.0));
    let data = follow(page, loaded, Ok)?.data;
    let chips = select_part(data, |data| data.chips.clone());
    let result = select_part(data, |data| data.result.clone());
    let description = descriptor.description.clone();
    let streams = Memo::new(move |_| {
        let mut streams = page.streams.get();
        streams.retain(|(key, _)| page.can_write() && page.header.read().me.asks.contains(key));
        streams.into_iter().map(|(key, name)| (key.0, name)).collect::<Vec<_>>()
    });
    let main = view! {
        <main id="main" class="page stack kafka" tabindex="-1">
            <header class="page-header"><h1>{title}</h1></header>
            {selection}
            {move || render_result(result.get(), &description, chips)}
            {move || query_form(&descriptor, streams.get())}
        </main>
    };
    Ok(main.into_any())
}

fn render_result(result: AnalysisResult, description: &str, chips: Signal<Chips>) -> AnyView {
    let mut parts = Vec::new();
    parts.extend(result.is_pending.then(|| notice(Tone::Info, "Queries are still running.")));
    parts.extend(result.warnings.into_iter().map(|text| notice(Tone::Warning, text)));
    parts.push(if result.headline.is_empty() {
        let content = empty_state(Icon::Bars, "No evidence yet", description, None);
        view! { <div class="card card-body">{content}</div> }.into_any()
    } else {
        let cited = chip_list(result.evidence, chips);
        notice(Tone::Info, view! { <b>{result.headline}</b> " " {result.coverage} " " {cited} })
    });
    parts.extend(result.tables.into_iter().map(table_card));
    parts.into_any()
}

fn params_form(fields: &[Field], params: &Params) -> Option<AnyView> {
    let input = |field: &Field| text_input(field, field.name.clone(), params.get(&field.name));
    let inputs: Vec<AnyView> = fields.iter().map(input).collect();
    let summary = Signal::stored("Change selection".to_owned());
    (!inputs.is_empty()).then(|| selection_form(summary, false, inputs.into_any()))
}

/// `None` if the user has no stream to query.
fn query_form(descriptor: &Descriptor, streams: Vec<(String, String)>) -> Option<AnyView> {
    if streams.is_empty() {
        return None;
    }
    let (action, analysis) = (prepare_run::<RunAnalysis>(), hidden("name", &descriptor.name));
    let input =
        |field: &Field| text_input(field, format!("options[{}]", field.name), String::new());
    let inputs: Vec<AnyView> = descriptor.options.iter().map(input).collect();
    let name = format!("run-{}", descriptor.name);
    let form = view! {
        <CommandForm action name class="card-body stack">
            {analysis} <SelectField name="stream" label="Stream" options=streams/>
            {range_field("Time range", Range::default())} {label_filter(String::new())}
            {inputs} {run_status(action)}
            <div><button type="submit" class="button primary">"Run queries"</button></div>
        </CommandForm>
    };
    Some(card("Collect evidence", "", ().into_any(), form.into_any()))
}

fn text_input(field: &Field, name: String, value: String) -> AnyView {
    view! {
        <label class="field">
            <b>{field.label.clone()}</b>
            <input class="input" name=name value=value autocomplete="off"/>
        </label>
    }
    .into_any()
}
