//! The tables that commands print.

use comfy_table::{Table, presets};

/// Has no borders and wraps no line, so that a script can split its rows at spaces. Put a column
/// that may contain spaces last, and print the table with [`Table::trim_fmt`].
pub(super) fn start_table(header: &[&str]) -> Table {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_header(header);
    for column in table.column_iter_mut() {
        column.set_padding((0, 2));
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_aligned_by_their_width_on_the_screen() {
        let mut table = start_table(&["SCOPE", "NAME"]);
        table.add_row(["user:日本", "Deploy script"]).add_row(["a", "b"]);
        assert_eq!(table.trim_fmt(), "SCOPE      NAME\nuser:日本  Deploy script\na          b");
    }
}
