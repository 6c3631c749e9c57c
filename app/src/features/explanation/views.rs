//! The two tabs of the Hypotheses page, and the lists that its menu opens.

use crate::ui::menu::MenuItem;
use crate::ui::query_string::with_param;
use crate::ui::reactive::For;
use leptos::prelude::*;
use leptos_router::hooks::{use_location, use_query_map};

const PARAM: &str = "view";

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum View {
    Explanation,
    RuledOut,
    Matrix,
    Predictions,
    Contradictions,
}

impl View {
    /// Each has a tab only while it is shown.
    const IN_MENU: [Self; 3] = [Self::Matrix, Self::Predictions, Self::Contradictions];

    /// Retractions and hunches had views of their own, whose addresses lead to where they are listed.
    fn parse(key: Option<&str>) -> Self {
        match key {
            Some("ruled-out" | "retractions") => Self::RuledOut,
            _ => {
                let found = Self::IN_MENU.into_iter().find(|view| Some(view.key()) == key);
                found.unwrap_or(Self::Explanation)
            }
        }
    }

    fn key(self) -> &'static str {
        match self {
            Self::Explanation => "state",
            Self::RuledOut => "ruled-out",
            Self::Matrix => "matrix",
            Self::Predictions => "predictions",
            Self::Contradictions => "contradictions",
        }
    }

    fn label(self) -> &'static str {
        match self {
            Self::Explanation => "Explanation",
            Self::RuledOut => "Ruled out",
            Self::Matrix => "Evidence matrix",
            Self::Predictions => "All predictions",
            Self::Contradictions => "All contradictions",
        }
    }

    /// `search` is the page's query string.
    fn url(self, search: &str) -> String {
        with_param(search, PARAM, self.key())
    }
}

pub(super) fn list_menu_views(search: &str) -> Vec<MenuItem> {
    View::IN_MENU.map(|view| MenuItem::link(view.label(), view.url(search))).into()
}

/// The address selects the view, so that the menu, the tabs and the browser's history agree.
pub(super) fn render_views(
    ruled_out_count: Memo<usize>,
    render: Callback<View, AnyView>,
) -> AnyView {
    let (query, search) = (use_query_map(), use_location().search);
    let selected = Memo::new(move |_| View::parse(query.read().get_str(PARAM)));
    let tabs = move || {
        let listed = Some(selected.get()).filter(|shown| View::IN_MENU.contains(shown));
        [View::Explanation, View::RuledOut].into_iter().chain(listed)
    };
    let tab = move |target: View| {
        let count = move || {
            let count = ruled_out_count.get();
            (target == View::RuledOut && count > 0)
                .then(|| view! { " " <span class="count">{count}</span> })
        };
        let url = move || target.url(&search.read());
        let is_selected = move || (selected.get() == target).to_string();
        view! { <a role="tab" href=url aria-selected=is_selected>{target.label()} {count}</a> }
    };
    let panel = move |shown: View| {
        let content = untrack(|| render.run(shown));
        let class = View::IN_MENU.contains(&shown).then_some("card");
        view! { <div class=class role="tabpanel" aria-label=shown.label()>{content}</div> }
    };
    view! {
        <div class="tabs" role="tablist" aria-label="Views">
            <For each=tabs key=|target| *target children=tab/>
        </div>
        <For each=move || [selected.get()] key=|shown| *shown children=panel/>
    }
    .into_any()
}
