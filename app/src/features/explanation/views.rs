//! The lists that the menu of the Hypotheses page shows in place of its table.

use crate::ui::menu::MenuItem;
use crate::ui::page::PageContext;
use crate::ui::query_string::with_param;
use leptos_router::params::ParamsMap;

const PARAM: &str = "view";

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum View {
    Predictions,
    Contradictions,
    Retractions,
    RuledOut,
}

impl View {
    const IN_MENU: [Self; 3] = [Self::Predictions, Self::Contradictions, Self::Retractions];

    /// `None` stands for the table, to which the addresses of earlier views lead too.
    pub(super) fn parse(query: &ParamsMap) -> Option<Self> {
        let key = query.get_str(PARAM)?;
        Self::IN_MENU.into_iter().chain([Self::RuledOut]).find(|view| view.key() == key)
    }

    fn key(self) -> &'static str {
        match self {
            Self::Predictions => "predictions",
            Self::Contradictions => "contradictions",
            Self::Retractions => "retractions",
            Self::RuledOut => "ruled-out",
        }
    }

    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Predictions => "Tests with an expected result",
            Self::Contradictions => "All contradictions",
            Self::Retractions => "All retractions",
            Self::RuledOut => "Ruled out",
        }
    }
}

/// `search` is the page's query string.
pub(super) fn list_menu_views(page: PageContext, search: &str) -> Vec<MenuItem> {
    let url = |view: View| page.path("hypotheses") + &with_param(search, PARAM, view.key());
    View::IN_MENU.map(|view| MenuItem::link(view.label(), url(view))).into()
}
