//! The page's URL parameters, and the form that sets them.

use super::Data;
use crate::features::analyses::controls::{
    choice_field, select_field, select_part, selection_form, text_field, to_options,
};
use crate::ui::field::options;
use leptos::prelude::*;
use leptos::web_sys::UrlSearchParams;
use service_types::records::{Choice, LeadershipParams, NOTHING};
use wasm_bindgen::JsValue;

/// Puts the selected time in the address bar without navigating, which would move the focus.
pub(super) fn write_url(of: &str, minute: &str) {
    let replace = || -> Result<(), JsValue> {
        let query = UrlSearchParams::new_with_str(&location().search()?)?;
        query.set("of", of);
        query.set("minute", minute);
        let (history, url) = (window().history()?, format!("?{}", query.to_string()));
        history.replace_state_with_url(&history.state()?, "", Some(&url))
    };
    // Browsers limit the rate of these calls, and the page works without them.
    let _ = replace();
}

pub(super) fn form(data: Data) -> AnyView {
    let value = |field: fn(&LeadershipParams) -> &String| {
        select_part(data, move |data| field(&data.dashboard.page.ask).clone())
    };
    let readings = select_part(data, |data| data.dashboard.page.readings.clone());
    let signals = select_part(data, |data| data.dashboard.page.signals.clone());
    let names = select_part(data, |data| data.dashboard.page.names.clone());
    let main_fields = vec![
        choice_field("of", "Leader counts", readings, value(|params| &params.of), None),
        text_field(
            "topics",
            "Topics",
            value(|params| &params.topics),
            "a, b, /regex/ or group:name",
        ),
        choice_field("with", "Compare with", readings, value(|params| &params.with), Some("None")),
        text_field("then", "Compare at (UTC)", value(|params| &params.then), ""),
    ];
    let other_fields = vec![
        text_field("minute", "Time (UTC)", value(|params| &params.at), "Latest"),
        text_field("groups", "Racks or nodes", value(|params| &params.groups), "r1: a, b; r2: c"),
        optional_choice("signal", "Stall signal", signals, value(|params| &params.signal)),
        optional_choice("beside", "Second signal", signals, value(|params| &params.beside)),
        optional_choice("names", "Broker names", names, value(|params| &params.names)),
        optional_choice("over", "History", readings, value(|params| &params.over)),
    ];
    let summary = select_part(data, |data| match &data.dashboard.page.ask {
        params if params.of.is_empty() => "Choose evidence".to_owned(),
        params if params.topics.is_empty() => "Filter or compare".to_owned(),
        params => format!("Topics: {}", params.topics),
    });
    let has_error = data.read_untracked().dashboard.page.unread.is_some();
    let fields = view! {
        {main_fields}
        <details class="more-fields" open=has_error>
            <summary>"More options"</summary>
            <div>{other_fields}</div>
        </details>
    };
    selection_form(summary, has_error, fields.into_any())
}

fn optional_choice(
    name: &'static str,
    label: &'static str,
    choices: Signal<Vec<Choice>>,
    selected: Signal<String>,
) -> AnyView {
    let all = move || {
        [options(&[("", "Automatic"), (NOTHING, "None")]), to_options(&choices.read())].concat()
    };
    select_field(name, label, all, selected)
}
