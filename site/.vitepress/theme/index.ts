/** The default theme, with the reader's own fonts and a wider column. */
import './style.css';

export { default } from 'vitepress/theme-without-fonts';
