//! Tables of records with an action column.

use crate::ui::list::CollectView;
use leptos::prelude::*;

/// A table that scrolls sideways on a narrow screen. Each row ends with an extra cell for actions.
pub(crate) fn action_table(
    label: &'static str,
    columns: &'static [&'static str],
    rows: AnyView,
) -> AnyView {
    let headers = columns.iter().map(|column| view! { <th scope="col">{*column}</th> });
    view! {
        <div class="scroll-x" tabindex="0" role="group" aria-label=label>
            <table class="table action-table">
                <thead>
                    <tr>
                        {headers.collect_view()}
                        <th scope="col"><span class="sr-only">"Actions"</span></th>
                    </tr>
                </thead>
                <tbody>{rows}</tbody>
            </table>
        </div>
    }
    .into_any()
}
