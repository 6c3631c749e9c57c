//! Lists of views. Leptos compiles its list code again for each type of item.

use leptos::prelude::{AnyView, IntoAny, IntoView};

/// Replaces the trait of this name in Leptos's prelude, so that all lists have one type.
pub(crate) trait CollectView {
    fn collect_view(self) -> Vec<AnyView>;
}

impl<Views: IntoIterator<Item: IntoView>> CollectView for Views {
    fn collect_view(self) -> Vec<AnyView> {
        let mut erased = Vec::new();
        // A loop, because `map` and `collect` would be compiled for each caller.
        for view in self {
            erased.push(view.into_any());
        }
        erased
    }
}
