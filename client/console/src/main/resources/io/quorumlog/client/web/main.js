import {Page} from './page.js';
import {Source} from './source.js';

new Page(new Source());
